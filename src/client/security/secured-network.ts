import { ConfigError } from '../../base/errors.ts'
import type { Address, Network } from '../../ports/network.ts'
import { saslMechanismOf } from './sasl-login.ts'
import type { LoginPorts, SaslMechanism } from './sasl-mechanism.ts'

type Properties = Readonly<Record<string, string>>

/** How the connections of a `ClientNetwork` are secured. */
export interface ConnectionSecurity {
  readonly usesTls: boolean
  /** Null for the SSL protocol. */
  readonly sasl: SaslMechanism | null
  /** Called when a TLS handshake or a SASL exchange fails. */
  readonly onFailure?: ((address: Address, error: Error) => void) | undefined
}

/** A network that tells `ClientConnection` how to authenticate. A plain `Network` is PLAINTEXT. */
export interface ClientNetwork extends Network {
  readonly security?: ConnectionSecurity
}

export interface SecuredNetworkOptions extends LoginPorts, Pick<ConnectionSecurity, 'onFailure'> {
  /** A client's `security.protocol`, `ssl.*` and `sasl.*` properties. */
  readonly properties: Properties
  /** Maps a property to the name under which the user sets it, for error messages. */
  readonly nameOf?: (property: string) => string
  /** A node's login never comes from the JAAS file's `KafkaClient` entry. */
  readonly isNode?: boolean
}

/**
 * Returns a network whose outgoing connections use `security.protocol`. For PLAINTEXT, that is the
 * given network itself. Throws `ConfigError`.
 */
export function securedNetwork(options: SecuredNetworkOptions): ClientNetwork {
  const { network, onFailure, nameOf = (property) => property } = options
  const protocol = (options.properties['security.protocol'] ?? 'PLAINTEXT').trim().toUpperCase()
  if (protocol === 'PLAINTEXT') return network
  if (!['SSL', 'SASL_PLAINTEXT', 'SASL_SSL'].includes(protocol)) {
    throw new ConfigError(
      `security.protocol is "${protocol}", expected PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL`,
    )
  }
  const { properties } = options
  const sasl =
    protocol === 'SSL' ? null : saslMechanismOf({ properties: withLogin(options), nameOf }, options)
  const tls = Object.fromEntries(
    Object.entries(properties).filter(([name]) => /^(ssl\.|security\.providers$)/.test(name)),
  )
  const usesTls = protocol !== 'SASL_PLAINTEXT'
  return {
    security: { usesTls, sasl, onFailure },
    listen: (address, accept, done) => network.listen(address, accept, done),
    connect: ({ host, port }, handler) =>
      network.connect(usesTls ? { host, port, tls } : { host, port }, handler),
  }
}

/** As in Java, `sasl.jaas.config` takes precedence over the JAAS file. */
function withLogin({ properties, network, isNode = false }: SecuredNetworkOptions): Properties {
  if (isNode || properties['sasl.jaas.config']?.trim()) return properties
  const login = network.clientLogin?.(properties['sasl.mechanism']?.trim() || 'GSSAPI') ?? ''
  return { ...properties, 'sasl.jaas.config': login }
}
