import type { ClusterComponents } from '../../../fixture/cluster/cluster-components.ts'
import { ClusterSource, type FaultChange } from '../cluster-source.ts'
import type { FaultState, Frame } from '../../model/frame.ts'
import type { RunFeed } from '../../frames/run-feed.ts'

/** The run that a fixture cluster belongs to. */
export interface ClusterRun {
  /** The time base of the run's report. */
  nowMs(): number
  /** Returns the faults to show, given those of the cluster. */
  listFaults?(ofCluster: readonly FaultState[]): readonly FaultState[]
}

/** Observes a fixture cluster with the clock and the faults of its run. */
export class RunSource extends ClusterSource {
  readonly #run: ClusterRun
  /** The IDs of the active faults that a viewer injected. */
  readonly #viewerFaults = new Set<string>()

  constructor(cluster: ClusterComponents, feed: RunFeed, run: ClusterRun) {
    super(cluster, feed)
    this.#run = run
  }

  override nowMs(): number {
    return this.#run.nowMs()
  }

  override async frame(): Promise<Frame> {
    const frame = await super.frame()
    return { ...frame, faults: this.#run.listFaults?.(frame.faults) ?? frame.faults }
  }

  /** The run reports its own faults, so only those of a viewer are added to the feed. */
  protected override noteFault(change: FaultChange): void {
    const wasByViewer = this.#viewerFaults.delete(change.id)
    if (!change.isByViewer && !wasByViewer) return
    if (change.isByViewer && !change.hasEnded) this.#viewerFaults.add(change.id)
    super.noteFault(change)
  }
}
