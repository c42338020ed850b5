import { listenerPrefix, withPrefix } from '../../src/base/with-prefix.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import type { Config } from '../../src/base/config-def.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Connection, ListenAddress } from '../../src/ports/network.ts'
import type { NamedListener } from './listener-config.ts'
import type { ScramImage } from '../metadata/scram-image.ts'
import { releaseOf } from '../release/release.ts'
import { PrincipalMapping } from '../security/principal-mapping.ts'
import { saslMechanisms } from '../security/sasl-mechanisms.ts'
import { SecuritySettings, type WarnOfSetting } from '../security/security-settings.ts'
import { CertificateAuthenticator } from '../server/certificate-authenticator.ts'
import type { FrameRoute } from '../server/frame-route.ts'
import { SaslAuthenticator } from '../server/sasl-authenticator.ts'

const CLIENT_AUTH = 'ssl.client.auth'
const MAPPING_RULES = 'ssl.principal.mapping.rules'
const DEFAULT_PRINCIPAL_BUILDER =
  'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder'

export interface ListenerSecurityOptions {
  readonly listener: NamedListener
  readonly config: Config
  readonly ports: NodePorts
  readonly scram: () => ScramImage
  /** The size of the quorum, as far as the node knows it at startup. */
  readonly voterCount: number
  /** Shared by the node's listeners, so that each problem causes one warning. */
  readonly gssapiProblems: Set<string>
}

/** The TLS settings and authentication that a listener's security protocol requires. */
export interface ListenerSecurity {
  readonly address: ListenAddress
  /** Wraps the route of one connection. */
  readonly guard: (next: FrameRoute, connection: Connection) => FrameRoute
}

type Settings = Readonly<Record<string, string>>

/** Throws `ConfigError` for invalid authentication configs. TLS is validated when the listener opens. */
export function listenerSecurity(options: ListenerSecurityOptions): ListenerSecurity {
  const { listener, config, ports } = options
  const { name, host, port, protocol } = listener
  if (protocol === 'PLAINTEXT') return { address: { host, port }, guard: (next) => next }
  const settings = new SecuritySettings(config.originals, name)
  settings.className('principal.builder.class', [DEFAULT_PRINCIPAL_BUILDER])
  const warn: WarnOfSetting = (setting, reason) =>
    ports.events.emit('authentication.config-warning', { listener: name, setting, reason })
  const guard = protocol === 'SSL' ? certificateGuard(settings) : saslGuard(options, settings, warn)
  if (protocol === 'SASL_PLAINTEXT') return { address: { host, port }, guard }
  const tls = {
    ...listenerSettings(config.originals, name),
    [CLIENT_AUTH]: clientAuthOf(listener, settings, warn),
  }
  return { address: { host, port, tls }, guard }
}

function certificateGuard(settings: SecuritySettings): ListenerSecurity['guard'] {
  const mapping = new PrincipalMapping(
    settings.nameOf(MAPPING_RULES),
    settings.string(MAPPING_RULES),
  )
  return (next, { peerCertificate }) =>
    peerCertificate === undefined
      ? next
      : new CertificateAuthenticator(next, peerCertificate, mapping)
}

function saslGuard(
  { listener: { name }, config, ports, scram, voterCount, gssapiProblems }: ListenerSecurityOptions,
  settings: SecuritySettings,
  warn: WarnOfSetting,
): ListenerSecurity['guard'] {
  if (config.list('controller.listener.names')[0] === name && voterCount > 1)
    checkQuorumMechanism(config)
  const { clock, events } = ports
  const { originals } = config
  const random = ports.random.fork(`sasl ${name}`)
  const requiresExactNonce = releaseOf(config).rules.requiresExactScramNonce
  const common = {
    mechanisms: saslMechanisms({
      originals,
      listener: name,
      scram,
      requiresExactNonce,
      random,
      ports,
      warn,
      gssapiProblems,
    }),
    failureDelayMs: config.int('connection.failed.authentication.delay.ms'),
    maxReceiveBytes: settings.number('sasl.server.max.receive.size', 1),
  }
  return (next) => new SaslAuthenticator({ ...common, next, clock, events })
}

/** SCRAM credentials are in the metadata log, which voters can read only after an election. */
function checkQuorumMechanism(config: Config): void {
  const mechanism = config.string('sasl.mechanism.controller.protocol')
  if (!mechanism.startsWith('SCRAM')) return
  throw new ConfigError(
    `sasl.mechanism.controller.protocol is ${mechanism}, but controllers cannot read SCRAM ` +
      'credentials before they have elected a leader. Use PLAIN, OAUTHBEARER, GSSAPI or mutual TLS',
  )
}

/** On a SASL_SSL listener, only the listener-prefixed `ssl.client.auth` applies (KIP-684). */
function clientAuthOf(
  { protocol }: NamedListener,
  settings: SecuritySettings,
  warn: WarnOfSetting,
): string {
  const value = settings.string(CLIENT_AUTH).toLowerCase()
  if (!['required', 'requested', 'none'].includes(value)) {
    throw settings.error(CLIENT_AUTH, `is "${value}", but must be required, requested or none`)
  }
  if (protocol === 'SSL' || settings.nameOf(CLIENT_AUTH) !== CLIENT_AUTH) return value
  if (value !== 'none') {
    warn(
      CLIENT_AUTH,
      `A SASL_SSL listener ignores it. Set ${settings.prefix}${CLIENT_AUTH} instead`,
    )
  }
  return 'none'
}

/** The configs for one listener: `listener.name.{lowercase name}.x` overrides `x` (KIP-103). */
function listenerSettings(settings: Settings, listener: string): Settings {
  return { ...settings, ...withPrefix(settings, listenerPrefix(listener)) }
}
