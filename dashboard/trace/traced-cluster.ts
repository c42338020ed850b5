import type { RegistryNode } from '../../platform/registry/registry-node.ts'
import type { SecretSettings } from '../../fixture/base/test-trace.ts'
import type { ClusterComponents } from '../../fixture/cluster/cluster-components.ts'
import type { Cut } from '../../fixture/faults/cut.ts'
import type { MemoryData } from '../../fixture/node/memory-ports.ts'
import type { ClusterSample } from '../frames/cluster-observer.ts'
import type { ClusterOptions } from '../../fixture/options/cluster-options.ts'
import type { TimedEvent } from '../../fixture/watch/event-log.ts'
import type { RecordedRequest } from '../../platform/history/logs/request-log.ts'

export interface TracedCluster extends Omit<ClusterComponents, 'trace'> {
  readonly options: ClusterOptions
  /** By broker ID. Empty if the data is on disk. */
  readonly memory: ReadonlyMap<number, MemoryData>
  /** What a stopped cluster would have lost; see `copySegments`. */
  readonly segments?: ReadonlyMap<string, readonly Buffer[]>
  readonly registryNode?: RegistryNode
}

export interface TraceSample extends ClusterSample {
  readonly blocking: readonly Cut[]
}

/** What a trace needs besides the cluster's own history. Times are `systemMonotonicMs`. */
export interface Observations {
  /** When the test began. */
  readonly startMs: number
  /** From the last one before the test to the one after its failure. */
  readonly samples: readonly TraceSample[]
  readonly wasThinned: boolean
  readonly workerEvents: readonly TimedEvent[]
  /** A request's own time is that of its broker's clock, which a test can move. */
  readonly arrivals: WeakMap<RecordedRequest, number>
  readonly secrets: readonly SecretSettings[]
}
