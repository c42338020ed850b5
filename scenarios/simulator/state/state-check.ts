import type { NodeView } from '../../../broker/index.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { HistoryEntry } from '../history/history.ts'
import type { Invariant } from '../invariants.ts'
import type { FaultBudget } from '../plan/fault-budget.ts'

export interface CheckedCluster {
  nowMs(): number
  /** Views of the nodes that are up (paused ones too), by node id. */
  readonly nodes: ReadonlyMap<number, NodeView>
  readonly budget: FaultBudget
  /**
   * Reads a node's file as it was written, bypassing injected corruption and read errors so that
   * checking has no side effects. If it is absent, checks read through the node's log.
   */
  readonly readFile?: (nodeId: number, path: string, position: number, length: number) => Buffer
  /** Calls code of a node that reads its disk, without triggering the disk's injected errors. */
  withoutDiskFaults<T>(nodeId: number, read: () => T): T
  /** The synced value of a key in a node's store. Absent if faults can lose synced data. */
  readonly durableValue?: (nodeId: number, key: string) => unknown
  /** The directory IDs that a dynamic quorum was formatted with, by node ID. */
  readonly initialVoters?: ReadonlyMap<number, string> | null
  /** The ID of a running node's metadata directory. */
  readonly directoryId?: (nodeId: number) => string | null
  /** Counts a situation that only a check can recognize, for the probes of this kind. */
  readonly onProbe?: (kind: string) => void
}

export interface StateReport {
  /** Records a violation, which ends the run. */
  violated(invariant: Invariant, message: string): void
  /** Counts an evaluation of the invariant that could have failed. */
  evaluated(invariant: Invariant): void
  /** Records that faults beyond the budget destroyed committed metadata. */
  metadataLost(): void
  readonly isMetadataLost: boolean
}

/**
 * Checks invariants on broker state. `afterNode` must do work proportional to the change; entire
 * logs are read only at barriers. Checks are stateful, so each run needs new instances.
 */
export interface StateCheck {
  /** A node ran one event (and is up). */
  afterNode?(node: NodeView): void
  onEvent?(event: NodeEvent): void
  onHistory?(entry: HistoryEntry): void
  /** A new incarnation of a node started. `lostDisk` means that its disk was wiped or restored. */
  onStart?(node: NodeView, loss: { readonly lostDisk: boolean; readonly lostTail: boolean }): void
  /** Every leader change, every restart, every 2,000 events. */
  atBarrier?(): void
  /** The cluster has healed and is idle. */
  atEnd?(): void
  /** Whether the faults have destroyed so much that the cluster cannot recover. */
  excusesOutage?(): boolean
}
