import { writeFileSync } from 'node:fs'

export const HOST = '127.0.0.1'

export type Properties = Readonly<Record<string, string>>

export interface ExtraListener {
  readonly name: string
  readonly port: number
  /** SSL, SASL_PLAINTEXT, SASL_SSL or PLAINTEXT. */
  readonly protocol: string
}

export interface NodeSpec {
  readonly id: number
  readonly port: number
  /** Null on a node that is only a broker. */
  readonly controllerPort: number | null
  /** The port to advertise in place of `port`. */
  readonly proxyPort?: number
  readonly logDirs: readonly string[]
  readonly listener?: ExtraListener
  readonly controllerListener?: ExtraListener
}

export interface ClusterSpec {
  readonly brokers: number
  /** The address at which other nodes reach each controller. */
  readonly voters: readonly { readonly id: number; readonly port: number }[]
  /** These cannot override a node's ID, roles, listeners or log directories. */
  readonly properties?: Properties
}

/** Builds a `server.properties` that both Kafkette and Apache Kafka accept. */
export function serverProperties(node: NodeSpec, cluster: ClusterSpec): Properties {
  const listeners = [{ name: 'PLAINTEXT', port: node.port }]
  const protocols = ['PLAINTEXT:PLAINTEXT', 'CONTROLLER:PLAINTEXT']
  if (node.controllerPort !== null)
    listeners.push({ name: 'CONTROLLER', port: node.controllerPort })
  for (const extra of [node.listener, node.controllerListener]) {
    if (extra === undefined) continue
    listeners.push(extra)
    protocols.push(`${extra.name}:${extra.protocol}`)
  }
  const replicationFactor = String(Math.min(3, cluster.brokers))
  return {
    'offsets.topic.replication.factor': replicationFactor,
    'transaction.state.log.replication.factor': replicationFactor,
    'share.coordinator.state.topic.replication.factor': replicationFactor,
    'group.initial.rebalance.delay.ms': '0',
    ...cluster.properties,
    'process.roles': node.controllerPort === null ? 'broker' : 'broker,controller',
    'node.id': String(node.id),
    'controller.quorum.voters': cluster.voters
      .map(({ id, port }) => `${id}@${HOST}:${port}`)
      .join(),
    'controller.listener.names': ['CONTROLLER', node.controllerListener?.name ?? []].flat().join(),
    'listener.security.protocol.map': protocols.join(),
    listeners: listeners.map(({ name, port }) => `${name}://${HOST}:${port}`).join(),
    ...(node.proxyPort !== undefined && {
      'advertised.listeners': `PLAINTEXT://${HOST}:${node.proxyPort}`,
    }),
    'log.dirs': node.logDirs.join(),
  }
}

/** Escapes a name or a value, so that Java's `Properties.load` returns it unchanged. */
export function escapeProperty(text: string): string {
  const escape = (character: string): string =>
    `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`
  return text.replaceAll(/[^\w.,/@{}$-]/g, escape)
}

/** Writes the values without escaping them, and returns `path`. */
export function writeProperties(path: string, properties: Properties): string {
  const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
  writeFileSync(path, lines.join(''))
  return path
}
