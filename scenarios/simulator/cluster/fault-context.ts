import type { SimRandom } from '../../../src/sim/sim-random.ts'
import type { SimNode } from '../../../src/sim/sim-node.ts'
import type { SimWorld } from '../../../src/sim/sim-world.ts'
import type { History } from '../history/history.ts'
import type { Fault, FaultKind } from '../plan/fault.ts'
import type { Plan } from '../plan/plan.ts'
import type { Actor } from '../run/backend.ts'
import type { CorruptionTracker } from './corruption-tracker.ts'
import type { Holds } from './holds.ts'
import type { SimCluster } from './sim-cluster.ts'
import { type ClusterAdmin } from './cluster-admin.ts'

export interface FaultContext {
  readonly plan: Plan
  readonly world: SimWorld
  readonly cluster: SimCluster
  readonly history: History
  readonly admin: ClusterAdmin
  /** One stream for the random choices of all faults. */
  readonly random: SimRandom
  readonly holds: Holds
  readonly corruption: CorruptionTracker
  /** Clients by name. */
  readonly actors: ReadonlyMap<string, Actor>
  /** Disk backups for `stale-disk`. */
  readonly backups: Map<Fault, ReadonlyMap<string, ReturnType<SimNode['backup']>>>
  /** Starts a new incarnation of a client. */
  reviveClient(name: string): void
}

/** `idle` if the fault did not apply, otherwise its undo function, or null if it needs none. */
export type Injected = 'idle' | (() => void) | null

/** For each kind, the function that injects a fault on the named machine. */
export type Injectors = {
  readonly [K in FaultKind]?: (context: FaultContext, fault: Fault<K>, name: string) => Injected
}
