import {
  allowsNoSecurityLayer,
  NO_SECURITY_LAYER,
  type KerberosLogin,
} from '../../../src/base/kerberos-login.ts'
import type { Gssapi, SecurityContext } from '../../../src/ports/gssapi.ts'
import type { SaslExchange, SaslReply } from '../sasl-exchange.ts'
import type { PrincipalToLocalRules } from './principal-to-local.ts'

/** GSSAPI (RFC 4752): the client's ticket, and then the negotiation of no security layer. */
export function gssapiExchange(
  gssapi: Gssapi,
  login: KerberosLogin,
  rules: PrincipalToLocalRules,
): SaslExchange {
  let context: SecurityContext | null = null
  let hasOffered = false

  const offer = ({ wrappedMessage }: SecurityContext): SaslReply => {
    hasOffered = true
    return { kind: 'more', token: wrappedMessage }
  }

  return (token, done) => {
    const established = context
    if (established === null) {
      gssapi.establish({ role: 'acceptor', login, token, message: NO_SECURITY_LAYER }, (result) => {
        if (!('unwrap' in result)) return done(gssapiFailure(result.message))
        context = result
        done(result.token.length === 0 ? offer(result) : { kind: 'more', token: result.token })
      })
    } else if (hasOffered) {
      established.unwrap(token, (choice) => done(complete(established, choice, rules)))
    } else if (token.length === 0) done(offer(established))
    else done(gssapiFailure('Expected an empty token after mutual authentication'))
  }
}

/** As in Kafka, the client is not told the cause, which could reveal that a principal exists. */
export function gssapiFailure(cause: string): SaslReply {
  return { kind: 'failed', message: null, cause }
}

/** Like Kafka, this ignores the authorization ID in the client's message. */
function complete(
  { initiator, defaultRealm }: SecurityContext,
  choice: Buffer | Error,
  rules: PrincipalToLocalRules,
): SaslReply {
  if (!Buffer.isBuffer(choice)) return gssapiFailure(choice.message)
  if (!allowsNoSecurityLayer(choice)) return gssapiFailure('The client requires a security layer')

  const result = rules.shortName(initiator, defaultRealm)
  if ('problem' in result) return gssapiFailure(result.problem)
  return { kind: 'authenticated', token: null, user: result.name }
}
