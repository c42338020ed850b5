import { readNodeStatus, type NodeStatus, type NodeView } from '../../broker/index.ts'
import type { NodeSample } from '../../observer/cluster-observer.ts'
import type { Frame, WorkerState } from '../../observer/model/frame.ts'
import type { MessageDetail, MessageState } from '../../observer/model/traffic.ts'
import type { RunFeed } from '../../observer/run-feed.ts'
import type { SimBackend } from '../cluster/sim-backend.ts'
import type { SimCluster } from '../cluster/sim-cluster.ts'
import { PlanObserver } from './plan-observer.ts'

/**
 * Builds the frames and the feed of a simulated cluster. It reads the nodes between two scheduler
 * events, and neither schedules an event nor consumes a random number, so the trace stays the same.
 */
export class SimObserver {
  readonly feed: RunFeed
  /** Called when a message has arrived, before its receiver handles it. */
  onArrival: ((message: MessageState) => void) | null = null
  /** Set by the owner of Connect workers that are not part of the plan. */
  workers: (() => readonly WorkerState[]) | null = null
  readonly #cluster: SimCluster
  readonly #observer: PlanObserver

  constructor(backend: SimBackend, feed: RunFeed) {
    const { cluster, world } = backend
    const nodeIds = new Map(cluster.nodes.map(({ name, nodeId }) => [name, nodeId]))
    this.feed = feed
    this.#cluster = cluster
    this.#observer = new PlanObserver(backend, feed, nodeIds)
    world.onEvent((event) => this.#observer.onEvent(event))
    world.afterStep(() => this.#observer.checkFaults())
  }

  frame(): Frame {
    const frame = this.#observer.buildFrame(sampleNodes(this.#cluster))
    return { ...frame, workers: [...frame.workers, ...(this.workers?.() ?? [])] }
  }

  /** Null if the message is no longer kept. */
  inspect(_message: number): MessageDetail | null {
    return null
  }
}

function sampleNodes(cluster: SimCluster): readonly NodeSample[] {
  return cluster.nodes.map(({ name, nodeId: id }) => {
    const view = cluster.view(name)
    if (view === null) return { id, name, address: null, process: 'stopped', status: null }
    const process = cluster.machine(name).isPaused ? 'paused' : 'running'
    return { id, name, address: null, process, status: tryReadStatus(view) }
  })
}

/** A node that has not finished its start, or that a bug has broken, must not fail the run here. */
function tryReadStatus(view: NodeView): NodeStatus | null {
  try {
    return readNodeStatus(view)
  } catch {
    return null
  }
}
