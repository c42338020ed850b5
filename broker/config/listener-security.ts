import type { NodePorts } from '../../src/ports/ports.ts'
import type { Config } from '../../src/base/config-def.ts'
import type { Connection, ListenAddress } from '../../src/ports/network.ts'
import type { NamedListener } from './listener-config.ts'
import type { ScramImage } from '../metadata/scram-image.ts'
import { listenerSettings } from '../security/listener-settings.ts'
import { SaslMechanisms } from '../security/sasl-mechanisms.ts'
import type { FrameRoute } from '../server/frame-route.ts'
import { SaslAuthenticator } from '../server/sasl-authenticator.ts'

export interface ListenerSecurityOptions {
  readonly listener: NamedListener
  readonly config: Config
  readonly ports: NodePorts
  readonly scram: () => ScramImage
}

/** The TLS settings and SASL authentication that a listener's security protocol requires. */
export interface ListenerSecurity {
  readonly address: ListenAddress
  /** Wraps the route of one connection. */
  readonly guard: (next: FrameRoute, connection: Connection) => FrameRoute
}

/** Throws `ConfigError` for invalid SASL configs. TLS is validated when the listener opens. */
export function listenerSecurity(options: ListenerSecurityOptions): ListenerSecurity {
  const { listener, config, ports, scram } = options
  const { name, host, port, protocol } = listener
  const isEncrypted = protocol === 'SSL' || protocol === 'SASL_SSL'
  const hasSasl = protocol === 'SASL_PLAINTEXT' || protocol === 'SASL_SSL'
  const settings = listenerSettings(config.originals, name)
  const address = isEncrypted ? { host, port, tls: settings } : { host, port }
  if (!hasSasl) return { address, guard: (next) => next }
  const { clock, events, random } = ports
  const mechanisms = new SaslMechanisms({ settings, scram, random: random.fork(`sasl ${name}`) })
  const failureDelayMs = config.int('connection.failed.authentication.delay.ms')
  return {
    address,
    guard: (next) => new SaslAuthenticator({ next, mechanisms, clock, events, failureDelayMs }),
  }
}
