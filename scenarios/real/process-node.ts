import type { NodeStatus } from '../../broker/index.ts'
import type { NodeDisks } from './node-disks.ts'

/** One node process of Kafkette or Apache Kafka. */
export interface ProcessNode {
  readonly id: number
  readonly name: string
  readonly isVoter: boolean
  readonly addresses: NodeAddresses
  readonly directories: readonly string[]
  /** Present only if the node supports injected disk faults. */
  readonly disks?: NodeDisks
  /** True while the process is alive, even if it is paused. */
  readonly isUp: boolean
  readonly isPaused: boolean
  /** Present only if the node can report its state. Resolves with null if it is down or paused. */
  status?(): Promise<NodeStatus | null>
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
