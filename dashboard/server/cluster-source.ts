import { ConfigError } from '../../src/base/errors.ts'
import type { NodeEvent } from '../../src/ports/events.ts'
import { systemMonotonicMs } from '../../src/real/system-timers.ts'
import type { Broker } from '../../fixture/brokers/broker-handle.ts'
import { NodeReader } from '../../fixture/brokers/node-reader.ts'
import type { ClusterComponents } from '../../fixture/cluster/cluster-components.ts'
import { OWN_CLIENT_ID } from '../../platform/history/logs/request-log.ts'
import { ClusterObserver } from '../frames/cluster-observer.ts'
import { EventFeed } from '../frames/event-feed.ts'
import { cutStates } from './cut-states.ts'
import { listFaults, listWorkers, processStateOf, describeFaultEnd } from './fault-list.ts'
import type { FrameSource } from './frame-stream.ts'
import type { FaultState, Frame } from '../model/frame.ts'
import type { MessageDetail } from '../../platform/history/traffic.ts'
import { LiveMessages } from './live-messages.ts'

/** A frame shows the last known state of a broker process that takes longer to report. */
const STATUS_TIMEOUT_MS = 500
/** Limits how often events trigger a comparison of the active faults. */
const FAULT_CHECK_MS = 20
/** A broker reports no more tails than this. */
const MAX_VIEWED_PARTITIONS = 64
/** A topic name has at most 249 characters. */
const PARTITION_KEY = /^[\w.-]{1,249}-\d{1,10}$/

/** The start or the end of a fault. */
export interface FaultChange {
  readonly id: string
  readonly atMs: number
  readonly text: string
  readonly hasEnded: boolean
  /** Whether the change happened during a request from the page. */
  readonly isByViewer: boolean
}

/** Observes a cluster of the fixture until `close`. */
export class ClusterSource implements FrameSource {
  readonly feed: EventFeed
  readonly messages: LiveMessages
  readonly #cluster: ClusterComponents
  readonly #observer: ClusterObserver
  readonly #startMs = systemMonotonicMs()
  readonly #unfollow: readonly ((() => void) | undefined)[]
  /** A broker that is starting has no state to report yet. */
  readonly #statuses = new NodeReader(STATUS_TIMEOUT_MS, (broker: Broker) =>
    broker.detailedStatus(this.#isOverview ? null : this.#viewed).catch(() => null),
  )
  #viewed: readonly string[] = []
  #isOverview = false
  #faults: readonly FaultState[] = []
  #faultsCheckedMs = -Infinity
  #viewerActions = 0

  constructor(cluster: ClusterComponents, feed: EventFeed = new EventFeed()) {
    this.feed = feed
    this.messages = new LiveMessages(() => cluster.fleet.brokers)
    this.#cluster = cluster
    this.#observer = new ClusterObserver(feed)
    const onEvent = (event: NodeEvent): void => this.#onEvent(event)
    this.#unfollow = [cluster.events.follow({}, onEvent), cluster.connect?.follow(onEvent)]
  }

  /** The time base of the frames and the feed. */
  nowMs(): number {
    return systemMonotonicMs() - this.#startMs
  }

  async frame(isOverview = false): Promise<Frame> {
    this.#isOverview = isOverview
    const { fleet, clock, cuts } = this.#cluster
    // Read first, so that the logs already have the records of these messages.
    await this.messages.collect(isOverview)
    const nodes = await Promise.all(
      fleet.visibleNodes.map(async (broker) => ({
        id: broker.id,
        address: `${broker.host}:${broker.port}`,
        status: await this.#statuses.read(broker),
        process: processStateOf(broker),
      })),
    )
    const workers = listWorkers(this.#cluster)
    const atMs = this.nowMs()
    const faults = this.#checkFaults(atMs)
    const clients = this.messages.clients()
    const [brokerIds, clientIds] = [nodes.map(({ id }) => id), clients.map(({ id }) => id)]
    const lists = {
      nodes,
      workers,
      faults,
      clients,
      cuts: cutStates(cuts.blocking, brokerIds, clientIds),
    }
    const frame = this.#observer.buildFrame({ atMs, wallMs: clock.now(), ...lists })
    return this.messages.amend(frame)
  }

  /** Later frames have the tails of these partitions, until other viewers displace them. */
  preferTails(partitions: readonly string[]): void {
    if (!partitions.every((key) => PARTITION_KEY.test(key))) {
      throw new ConfigError('"partitions" must list names such as "orders-0"')
    }

    this.#viewed = [...new Set([...partitions, ...this.#viewed])].slice(0, MAX_VIEWED_PARTITIONS)
  }

  inspect(message: number): MessageDetail | null {
    return this.messages.inspect(message)
  }

  /** Call before a viewer's request changes the cluster, and call the result after the change. */
  beginViewerAction(): () => void {
    this.#checkFaults(this.nowMs())
    this.#viewerActions += 1
    return () => {
      this.#checkFaults(this.nowMs())
      this.#viewerActions -= 1
    }
  }

  close(): void {
    for (const unfollow of this.#unfollow) unfollow?.()
  }

  protected noteFault({ atMs, text, hasEnded }: FaultChange): void {
    this.feed.note(atMs, 'fault', [hasEnded ? 'notice' : 'problem', text])
  }

  #onEvent(event: NodeEvent): void {
    // The page's own requests would only distract the viewer.
    if (event.fields['clientId'] === OWN_CLIENT_ID) return
    const atMs = this.nowMs()
    // A fault emits no event of its own, and belongs in the feed before its consequences.
    if (atMs - this.#faultsCheckedMs >= FAULT_CHECK_MS) this.#checkFaults(atMs)
    this.#observer.onEvent(event, atMs)
  }

  /** Adds the faults that began or ended since the last check to the feed. */
  #checkFaults(atMs: number): readonly FaultState[] {
    const [before, now] = [this.#faults, listFaults(this.#cluster)]
    const textsBefore = new Map(before.map(({ id, text }) => [id, text]))
    const common = { atMs, isByViewer: this.#viewerActions > 0 }
    for (const { id, text } of now) {
      if (textsBefore.get(id) !== text) this.noteFault({ ...common, id, text, hasEnded: false })
      textsBefore.delete(id)
    }
    for (const [id, text] of textsBefore) {
      const end = describeFaultEnd(this.#cluster, id, text)
      this.noteFault({ ...common, id, text: end, hasEnded: true })
    }
    this.#faults = now
    this.#faultsCheckedMs = atMs
    return now
  }
}
