import type { Config } from '../../src/base/config-def.ts'
import { listenerPrefix, withPrefix } from '../../src/base/with-prefix.ts'
import type { LoginPorts } from '../../src/client/security/sasl-mechanism.ts'
import { securedNetwork } from '../../src/client/security/secured-network.ts'
import type { Network } from '../../src/ports/network.ts'
import type { NodePorts } from '../../src/ports/ports.ts'
import {
  controllerListener,
  type ListenerPlan,
  type NamedListener,
} from '../config/listener-config.ts'

/** Nodes retry within milliseconds, so a repeated failure is reported only this often. */
const REPORT_INTERVAL_MS = 30_000

type PeerPorts = LoginPorts & Pick<NodePorts, 'network' | 'events'>

/** The network for connections to controllers. Throws `ConfigError`. */
export function controllerNetwork(config: Config, ports: PeerPorts): Network {
  return listenerNetwork(config, ports, controllerListener(config), 'controller')
}

/** The network for connections to other brokers. Throws `ConfigError`. */
export function interBrokerNetwork(config: Config, plan: ListenerPlan, ports: PeerPorts): Network {
  const listener = plan.brokers.find(({ name }) => name === plan.interBrokerName)
  if (listener === undefined) return ports.network
  return listenerNetwork(config, ports, listener, 'inter.broker')
}

/** A node is a client of a listener with that listener's own settings, as in Kafka (KIP-103). */
function listenerNetwork(
  { originals }: Config,
  ports: PeerPorts,
  { name, protocol }: Pick<NamedListener, 'name' | 'protocol'>,
  role: 'controller' | 'inter.broker',
): Network {
  if (protocol === 'PLAINTEXT') return ports.network
  const mechanismSetting = `sasl.mechanism.${role}.protocol`
  const mechanism = originals[mechanismSetting]?.trim() ?? ''
  const ownPrefix = listenerPrefix(name)
  const mechanismPrefix = `${ownPrefix}${(mechanism || 'GSSAPI').toLowerCase()}.`
  const properties = {
    ...originals,
    ...withPrefix(originals, ownPrefix),
    ...withPrefix(originals, mechanismPrefix),
    'security.protocol': protocol,
    'sasl.mechanism': mechanism,
  }
  const nameOf = (property: string): string => {
    if (property === 'sasl.mechanism') return mechanismSetting
    const names = [mechanismPrefix + property, ownPrefix + property, property]
    return names.find((each) => each in originals) ?? mechanismPrefix + property
  }
  const reportedAtMs = new Map<string, number>()
  return securedNetwork({
    ...ports,
    properties,
    nameOf,
    isNode: true,
    onFailure: ({ host, port }, { message }) => {
      const address = `${host}:${port}`
      const nowMs = ports.clock.monoMs()
      if (nowMs - (reportedAtMs.get(address) ?? -Infinity) < REPORT_INTERVAL_MS) return
      reportedAtMs.set(address, nowMs)
      ports.events.emit('node.authentication-failed', { listener: name, address, reason: message })
    },
  })
}
