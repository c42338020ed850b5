import type { Frame, WorkerState } from '../../../dashboard/model/index.ts'
import type { MessageDetail, MessageState } from '../../../failures/history/traffic.ts'
import type { RunFeed } from '../../../dashboard/frames/run-feed.ts'
import { withRequestStalls } from '../../../dashboard/frames/frame-stalls.ts'
import type { SimBackend } from '../cluster/sim-backend.ts'
import { PlanObserver, type ObservedBackend } from './plan-observer.ts'
import { nodeIdIn, planWorkers, SimNodes } from './sim-nodes.ts'
import { SimTraffic } from './sim-traffic.ts'
import type { Flight } from './message-stream.ts'

export type ObservedSimulation = ObservedBackend &
  Pick<SimBackend, 'cluster' | 'world' | 'actors' | 'isRemoved'>

/**
 * Builds the frames and the feed of a simulated cluster. It reads the nodes between two scheduler
 * events, and neither schedules an event nor consumes a random number, so the trace stays the same.
 */
export class SimObserver {
  readonly feed: RunFeed
  /** Called when a message has arrived, before its receiver handles it. */
  onArrival: ((message: MessageState) => void) | null = null
  /** Called when a follower has received a response that may make it truncate its log. */
  beforeTruncation: (() => void) | null = null
  /** Replaced by the owner of Connect workers that are not part of the plan. */
  workers: () => readonly WorkerState[]
  /** Lets the owner add its own data to a frame, such as the labels of its faults. */
  amend: (frame: Frame) => Frame = (frame) => frame
  readonly #backend: ObservedSimulation
  readonly #nodes: SimNodes
  readonly #traffic: SimTraffic
  readonly #observer: PlanObserver

  constructor(backend: ObservedSimulation, feed: RunFeed) {
    const { cluster, world } = backend
    this.feed = feed
    this.#backend = backend
    this.workers = () => planWorkers(backend)
    this.#observer = new PlanObserver(backend, feed, { get: (name) => nodeIdIn(cluster, name) })
    this.#nodes = new SimNodes(cluster, this.#observer)
    this.#traffic = new SimTraffic(cluster)
    this.#traffic.onArrival = (flight) => {
      this.onArrival?.(flight.toState())
      if (this.beforeTruncation !== null && mayTruncate(flight)) this.beforeTruncation()
    }
    world.onEvent((event) => this.#observer.onEvent(event))
    world.afterStep(() => this.#observer.checkFaults())
  }

  frame(): Frame {
    const frame = this.#observer.buildFrame(this.#nodes.sample(), {
      cuts: this.#nodes.cuts(),
      workers: this.workers(),
      clients: this.#traffic.clients().filter(({ id }) => !this.#backend.isRemoved(id)),
      messages: this.#traffic.messages(),
    })
    const failures = this.#traffic.failures.list(this.#backend.world.scheduler.nowMs)
    return withRequestStalls(this.amend(frame), failures)
  }

  /** Call after changing a fault between events, so that the feed does not depend on `frame`. */
  checkFaults(): void {
    this.#observer.checkFaults()
  }

  /** Null if the message is no longer kept. */
  inspect(message: number): MessageDetail | null {
    return this.#traffic.inspect(message)
  }
}

/** After OFFSET_OUT_OF_RANGE, a follower truncates to the offset in a ListOffsets response. */
function mayTruncate({ message, isBetweenNodes }: Flight): boolean {
  if (message.request === null || !isBetweenNodes) return false
  const { name } = message.header.api
  return name === 'ListOffsets' || (name === 'Fetch' && message.summary.isDiverging === true)
}
