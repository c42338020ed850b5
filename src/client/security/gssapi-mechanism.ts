import { ConnectionError } from '../../base/errors.ts'
import type { JaasEntry } from '../../base/jaas-config.ts'
import type { SecurityContext } from '../../ports/gssapi.ts'
import {
  allowsNoSecurityLayer,
  kerberosLoginOf,
  NO_GSSAPI,
  NO_SECURITY_LAYER,
  SERVICE_NAME,
  serviceNameOf,
} from '../../base/kerberos-login.ts'
import {
  saslFailure,
  type LoginPorts,
  type SaslClient,
  type SaslMechanism,
} from './sasl-mechanism.ts'
import type { SaslSettings } from './sasl-settings.ts'

/** GSSAPI (RFC 4752). The client retries while the KDC is unreachable. Throws `ConfigError`. */
export function gssapiMechanism(
  settings: SaslSettings,
  { options }: JaasEntry,
  { network: { gssapi } }: LoginPorts,
): SaslMechanism {
  const login = kerberosLoginOf(settings.nameOf('sasl.jaas.config'), options)
  const service = serviceNameOf(settings.nameOf(SERVICE_NAME), settings.text(SERVICE_NAME), options)
  return {
    name: 'GSSAPI',
    start: (host, done) => {
      if (gssapi === undefined) return done(saslFailure(NO_GSSAPI))
      const request = { login, service, host, message: NO_SECURITY_LAYER }
      gssapi.establish({ role: 'initiator', ...request }, (context) =>
        done('unwrap' in context ? gssapiClient(context) : loginFailure(context)),
      )
    },
  }
}

function gssapiClient(context: SecurityContext): SaslClient {
  let isComplete = false
  return {
    initialResponse: context.token,
    respond: (challenge, done) => {
      if (isComplete) return done(null)
      isComplete = true
      // Only a broker that has the service's key can wrap this message.
      context.unwrap(challenge, (offer) => {
        if (!Buffer.isBuffer(offer)) done(loginFailure(offer))
        else if (allowsNoSecurityLayer(offer)) done(context.wrappedMessage)
        else done(saslFailure('The broker requires a SASL security layer, which is not supported'))
      })
    },
  }
}

function loginFailure(error: Error): Error {
  const message = `Kerberos login failed: ${error.message}`
  return error instanceof ConnectionError ? new ConnectionError(message) : saslFailure(message)
}
