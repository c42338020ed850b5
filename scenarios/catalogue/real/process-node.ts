import type { NodeStatus } from '../../../broker/index.ts'
import type { SamplingNode } from '../../../fixture/dashboard/live-messages.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { NodeDisks } from './node-disks.ts'

export interface NodeLayout {
  readonly id: number
  readonly name: string
  readonly isVoter: boolean
  readonly addresses: NodeAddresses
  /** The log directories. The first holds the metadata log. */
  readonly directories: readonly string[]
}

export interface NodeOptions {
  readonly layout: NodeLayout
  readonly clusterId: string
  readonly properties: Readonly<Record<string, string>>
  readonly onEvent: (event: NodeEvent) => void
  /** Called when the process exits without being stopped. */
  readonly onDied: (reason: string) => void
  /** Called instead of `onDied` when the node shuts down because of an injected disk failure. */
  readonly onDiskFailure: (node: ProcessNode) => void
}

/** One node process of Kafkette or Apache Kafka. */
export interface ProcessNode extends NodeLayout {
  /** Present only if the node supports injected disk faults. */
  readonly disks?: NodeDisks
  /** True while the process is alive, even if it is paused. */
  readonly isUp: boolean
  readonly isPaused: boolean
  /** Present only if the node can report its state. Resolves with null if it is down or paused. */
  status?(): Promise<NodeStatus | null>
  sampledMessages?: SamplingNode['sampledMessages']
  /** Resolves when the node serves clients. */
  start(): Promise<void>
  /** SIGKILL. */
  kill(): Promise<void>
  /** Performs a controlled shutdown, which moves leadership away first. */
  shutdown(): Promise<void>
  /** SIGSTOP and SIGCONT. */
  pause(): void
  resume(): void
  /** Kills the process without waiting, because the harness is about to exit. */
  abandon(): void
}

/** A node listens on `port`. Clients and other nodes connect to `proxyPort`. */
export interface NodeAddresses {
  readonly host: string
  readonly client: { readonly port: number; readonly proxyPort: number }
  /** Null on a node that is only a broker. */
  readonly controller: { readonly port: number; readonly proxyPort: number } | null
}
