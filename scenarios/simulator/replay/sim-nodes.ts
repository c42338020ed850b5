import {
  readLogTail,
  readNodeStatus,
  type NodeStatus,
  type NodeView,
} from '../../../broker/index.ts'
import type { NodeSample } from '../../../dashboard/frames/node-sample.ts'
import type { Frame, ProcessState, WorkerState } from '../../../dashboard/model/index.ts'
import type { CutState } from '../../../failures/history/traffic.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { KafketteEvent, NodeEvent } from '../../../src/ports/events.ts'
import { attempt } from '../../../src/base/attempt.ts'
import type { SimBackend } from '../cluster/sim-backend.ts'
import type { SimCluster } from '../cluster/sim-cluster.ts'
import type { PlanObserver } from './plan-observer.ts'

/** Reads the nodes of a simulated cluster. The result does not depend on earlier reads. */
export class SimNodes {
  readonly #cluster: SimCluster
  readonly #observer: PlanObserver
  /** The state of each node at its last exit. */
  readonly #final = new Map<string, NodeStatus | null>()

  constructor(cluster: SimCluster, observer: PlanObserver) {
    this.#cluster = cluster
    this.#observer = observer
    cluster.world.onEvent((event) => this.#onEvent(event))
  }

  sample(): readonly NodeSample[] {
    return this.#cluster.nodes.map(({ name, nodeId: id }) => {
      const view = this.#cluster.view(name)
      const status = view === null ? (this.#final.get(name) ?? null) : tryReadStatus(view)
      return { id, name, address: null, process: processOf(this.#cluster, name), status }
    })
  }

  cuts(): Frame['cuts'] {
    return this.#cluster.world.network.cuts().map(([from, to]): CutState => ({
      id: `${from}>${to}`,
      from: nodeIdIn(this.#cluster, from) ?? from,
      to: nodeIdIn(this.#cluster, to) ?? to,
    }))
  }

  #onEvent({ kind, node, fields }: NodeEvent): void {
    const final = kind === 'node.wiped' ? (this.#final.get(node) ?? null) : null
    if (final !== null) this.#final.set(node, { ...final, replicas: [] })
    if (kind !== 'node.crashed' && kind !== 'partition.leader-changed') return
    const view = this.#cluster.view(node)
    if (view === null) return
    if (kind === 'node.crashed') {
      this.#final.set(node, tryReadStatus(view))
      return
    }
    // A replica truncates only after it has become a follower, and before it appends again.
    const { topic, partition, role } = fields as KafketteEvent<typeof kind>['fields']
    const log = view.partition(topicPartitionKey(topic, partition))?.log
    if (role !== 'follower' || log === undefined) return
    this.#observer.noteTail(topic, partition, view.nodeId, readLogTail(log))
  }
}

export function processOf(cluster: SimCluster, name: string): ProcessState {
  const { isUp, isPaused } = cluster.machine(name)
  if (cluster.isRunning(name)) return isPaused ? 'paused' : 'running'
  return isUp || cluster.hasShutDown(name) ? 'stopped' : 'killed'
}

/** Undefined for a client. */
export function nodeIdIn(cluster: SimCluster, name: string): number | undefined {
  return cluster.has(name) ? cluster.planned(name).nodeId : undefined
}

/** The Connect workers of a plan's workload, numbered from 1. */
export function planWorkers({
  actors,
  world,
}: Pick<SimBackend, 'actors' | 'world'>): readonly WorkerState[] {
  return actors
    .flatMap((actor) => {
      const tasks = actor.tasks?.()
      return tasks === undefined ? [] : [{ client: actor.name, tasks }]
    })
    .map(({ client, tasks }, index) => {
      const { isUp, isPaused } = world.node(client)
      const process = isUp ? (isPaused ? 'paused' : 'running') : 'killed'
      return { id: index + 1, process, address: null, client, tasks: isUp ? tasks : [] }
    })
}

/** A node that has not finished its start, or that a bug has broken, must not fail the run here. */
function tryReadStatus(view: NodeView): NodeStatus | null {
  return attempt(() => readNodeStatus(view, []))
}
