import { FAULTS } from '../../../failures/faults/index.ts'
import { ClusterObserver, type ClusterSample } from '../../../dashboard/frames/cluster-observer.ts'
import type { FaultState, Frame, LogTail } from '../../../dashboard/model/index.ts'
import type { NodeSample } from '../../../dashboard/frames/node-sample.ts'
import type { RunFeed } from '../../../dashboard/frames/run-feed.ts'
import type { NodeEvent } from '../../../src/ports/events.ts'
import type { FiredFault } from '../run/run-result.ts'
import type { Backend } from '../run/backend.ts'
import { explainFault, explainFaultEnd } from './fault-text.ts'
import { withoutPadding } from './unpadded-cells.ts'

/** The lists of a frame that do not come from the nodes. */
export type FrameExtras = Partial<Pick<ClusterSample, 'workers' | 'clients' | 'cuts' | 'messages'>>

export type ObservedBackend = Pick<Backend, 'mode' | 'nowMs' | 'fired' | 'isHealed' | 'isUndone'>

type NodeIds = Pick<ReadonlyMap<string, number>, 'get'>

/** Builds the frames and the feed of a plan's run, on any backend. */
export class PlanObserver {
  readonly #backend: ObservedBackend
  readonly #feed: RunFeed
  readonly #observer: ClusterObserver
  readonly #nodeIds: NodeIds
  /** Indexes into `backend.fired`. */
  readonly #active = new Set<number>()
  #reported = 0

  /** `nodeIds` has the ID for each name of a node. */
  constructor(backend: ObservedBackend, feed: RunFeed, nodeIds: NodeIds) {
    this.#backend = backend
    this.#feed = feed
    this.#observer = new ClusterObserver(feed, {
      tail: withoutPadding,
      client: ({ clientId, clientHost }) =>
        backend.mode === 'sim' ? clientHost.slice(1) : clientId,
    })
    this.#nodeIds = nodeIds
  }

  onEvent(event: NodeEvent): void {
    this.checkFaults()
    // The feed uses the fixture's names. Of the clients, it shows only Connect workers.
    const id = this.#nodeIds.get(event.node)
    const node = id === undefined ? `connect-${event.node}` : `broker-${id}`
    this.#observer.onEvent({ ...event, node }, this.#backend.nowMs())
  }

  /** Adds the faults that began or ended since the last check to the feed. */
  checkFaults(): void {
    const { fired, isHealed } = this.#backend
    for (; this.#reported < fired.length; this.#reported += 1) {
      const fault = fired[this.#reported] as FiredFault
      const text = explainFault(fault, this.#nameOf)
      if (fault.isIdle) this.#feed.note(fault.atMs, 'run', ['info', text])
      else if (!this.#hasActiveLabel(fault)) this.#feed.noteFault(fault.atMs, text)
      if (!fault.isIdle && FAULTS[fault.row.kind].lasts === true) this.#active.add(this.#reported)
    }
    const nowMs = this.#backend.nowMs()
    for (const index of this.#active) {
      const fault = fired[index] as FiredFault
      const endMs = fault.atMs + (fault.row.untilMs ?? Infinity) - fault.row.atMs
      const isUndone = isHealed || this.#backend.isUndone?.(fault.row) === true
      if (nowMs < endMs && !isUndone && !fault.isIdle) continue
      this.#active.delete(index)
      if (this.#hasActiveLabel(fault)) continue
      // With real processes, a fault turns out to have no effect only after it has fired.
      const explain = fault.isIdle ? explainFault : explainFaultEnd
      this.#feed.noteAction(Math.min(nowMs, endMs), explain(fault, this.#nameOf))
    }
  }

  /** See `ClusterObserver.noteTail`. */
  noteTail(topic: string, partition: number, broker: number, tail: LogTail | undefined): void {
    this.#observer.noteTail(topic, partition, broker, tail)
  }

  buildFrame(nodes: readonly NodeSample[], extras: FrameExtras = {}): Frame {
    this.checkFaults()
    const all = [...this.#active].map((index): FaultState => ({
      id: String(index),
      text: explainFault(this.#backend.fired[index] as FiredFault, this.#nameOf),
      hits: null,
      undo: null,
    }))
    const faults = all.filter(({ text }, i) => all.findIndex((each) => each.text === text) === i)
    const atMs = this.#backend.nowMs()
    return this.#observer.buildFrame({ atMs, wallMs: null, nodes, workers: [], faults, ...extras })
  }

  /** Faults that share a label are shown as one. */
  #hasActiveLabel({ row: { label } }: FiredFault): boolean {
    const { fired } = this.#backend
    return label !== undefined && [...this.#active].some((i) => fired[i]?.row.label === label)
  }

  readonly #nameOf = (machine: string): string => {
    const id = this.#nodeIds.get(machine)
    if (id === undefined) return `client ${machine}`
    // Dedicated controllers are named c1, c2 and so on.
    return `${machine.startsWith('c') ? 'controller' : 'broker'} ${id}`
  }
}
