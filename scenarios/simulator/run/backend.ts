import type { Address } from '../../../src/ports/network.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { NodePorts } from '../../../src/ports/ports.ts'
import type { Fault } from '../plan/fault.ts'
import type { Problem } from './problem.ts'
import type { FiredFault } from './run-result.ts'

/**
 * The backend that runs a plan: the simulation, real Kafkette processes or Apache Kafka. The
 * workload, history and history checks are the same for all of them.
 */
export interface Backend {
  readonly mode: 'sim' | 'real' | 'kafka'
  readonly bootstrap: readonly Address[]
  /** Milliseconds since the backend was created. */
  nowMs(): number
  /** Returns the ports for a new incarnation of the client, ending any previous one. */
  clientPorts(name: string): NodePorts
  /** Subscribes to node events, if the backend provides them. */
  onEvent(listener: (event: NodeEvent) => void): void
  /** Resolves the target, injects the fault and undoes it at `untilMs`. */
  inject(fault: Fault): void
  readonly fired: readonly FiredFault[]
  /** Whether the fault has been undone, if the backend can do that before its `untilMs`. */
  isUndone?(fault: Fault): boolean
  /** Undoes every fault and starts every node that is down. */
  heal(): void
  /** Whether `heal` has been called. */
  readonly isHealed: boolean
  /** Returns why the cluster is not healthy, or null. */
  pending(): Problem | null
}

/** A callback-driven client of the workload. */
export interface Actor {
  readonly name: string
  /** Starts an incarnation. After a crash it is called again with new ports. */
  start(ports: NodePorts): void
  /** Called when the faults end: slow down and stop any churn, so that the run can finish. */
  calm?(): void
  /** The running tasks of a Connect worker, as `connector-number`; undefined for other clients. */
  tasks?(): readonly string[] | undefined
  /** Starts no new operations and lets those in flight finish. */
  stop(): void
  /** Describes what is still in flight after `stop`, or returns null. */
  pending(): string | null
}
