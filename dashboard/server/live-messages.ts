import { ClientRoles } from '../../platform/history/messages/client-roles.ts'
import type { RequestFailure } from '../../platform/history/messages/request-failure.ts'
import { newestMessages } from '../../platform/history/messages/newest-messages.ts'
import type { Frame } from '../model/frame.ts'
import { hasExited } from '../model/process-state.ts'
import type {
  ClientState,
  Endpoint,
  MessageDetail,
  MessageState,
} from '../../platform/history/traffic.ts'
import { withRequestStalls } from '../frames/frame-stalls.ts'
import { setBounded } from '../../src/base/bounded-map.ts'
import { systemMonotonicMs } from '../../src/real/system-timers.ts'
import { NodeReader } from '../../fixture/brokers/node-reader.ts'
import type { MessageSamples, SampledMessage } from '../../fixture/watch/message-sampler.ts'

const READ_TIMEOUT_MS = 500
/** A frame shows a message for this long, so that every viewer of a shared source gets it. */
const SHOWN_MS = 1000
const MAX_SHOWN = { routine: 50, other: 100 }
/** Older samples are left over from before a page was hidden or a broker was paused. */
const MAX_AGE_MS = 4000
const MAX_DETAILS = 3000
/** A client leaves the list after this long without a sampled request. */
const SILENCE_MS = 30_000
const MAX_CLIENTS = 200

export interface SamplingNode {
  /** See `RequestTap.sampledMessages`. Null if the node cannot report. */
  sampledMessages?(sinceMs: number, isOverview?: boolean): Promise<MessageSamples | null>
}

/** The parts of a frame that decide whether a response could arrive. */
type Obstacles = Pick<Frame, 'nodes' | 'cuts'>

/** Merges the messages that real brokers sample. They sample only while they are read. */
export class LiveMessages {
  readonly #nodes: () => readonly SamplingNode[]
  readonly #ignored: readonly Endpoint[]
  readonly #readUntilMs = new WeakMap<SamplingNode, number>()
  readonly #failures = new WeakMap<SamplingNode, readonly RequestFailure[]>()
  readonly #reader = new NodeReader(READ_TIMEOUT_MS, (broker: SamplingNode) => this.#read(broker))
  readonly #clients = new Map<string, { readonly roles: ClientRoles; readonly seenMs: number }>()
  readonly #details = new Map<number, MessageDetail>()
  #unshown: SampledMessage[] = []
  #shown: readonly { readonly sinceMs: number; readonly state: MessageState }[] = []
  #before: Obstacles = { nodes: [], cuts: [] }
  #lastId = 0
  #isOverview = false

  /** `ignored` has the client IDs of a harness. The fixture's own client is never sampled. */
  constructor(nodes: () => readonly SamplingNode[], ignored: readonly Endpoint[] = []) {
    this.#nodes = nodes
    this.#ignored = ignored
  }

  /** Fetches the new samples. It does not wait long for an unresponsive broker. */
  async collect(isOverview = false): Promise<void> {
    this.#isOverview = isOverview
    await Promise.all(this.#nodes().map((broker) => this.#reader.read(broker)))
  }

  clients(): readonly ClientState[] {
    const sinceMs = systemMonotonicMs() - SILENCE_MS
    for (const [id, { seenMs }] of this.#clients) if (seenMs < sinceMs) this.#clients.delete(id)
    return [...this.#clients].map(([id, { roles }]) => roles.toState(id, 'running'))
  }

  /** Removes a client that is known to have closed. */
  async forget(client: string): Promise<void> {
    // The first call may join a read that began before the client's last request.
    await this.collect()
    await this.collect()
    this.#clients.delete(client)
  }

  /** Adds the messages, and the stalls that they reveal, to a frame that was built just now. */
  amend(frame: Frame): Frame {
    // Only the leader also sees the requests that succeed, and Metadata may go to any broker.
    const failures = this.#nodes()
      .flatMap((node) => this.#failures.get(node) ?? [])
      .filter(({ api }) => api !== 'Metadata')
      .filter(({ partition, broker }) =>
        frame.partitions.some(({ id, leader }) => id === partition && leader === broker),
      )
    return withRequestStalls({ ...frame, messages: this.#messagesOf(frame) }, failures)
  }

  #messagesOf(frame: Frame): readonly MessageState[] {
    const nowMs = systemMonotonicMs()
    const added = this.#unshown
      .sort((a, b) => a.atMs - b.atMs)
      .flatMap((sample) => {
        const { atMs, from, to, content, detail } = sample
        // A broker also responds into a network partition. If that began or ended since the last
        // frame, the fate of the response is unknown.
        const isLost = content.isResponse && isObstructed(sample, frame)
        if (content.isResponse && isLost !== isObstructed(sample, this.#before)) return []
        const id = (this.#lastId += 1)
        setBounded(this.#details, id, detail, MAX_DETAILS)
        const sentMs = Math.floor((frame.atMs - (nowMs - atMs)) * 1000) / 1000
        const status = isLost ? 'lost' : 'arrived'
        const state: MessageState = { id, from, to, sentMs, arrivalMs: sentMs, status, ...content }
        return { sinceMs: nowMs, state }
      })
    this.#unshown = []
    this.#before = frame
    this.#shown = [...this.#shown.filter(({ sinceMs }) => nowMs - sinceMs < SHOWN_MS), ...added]
    return newestMessages(
      this.#shown.map(({ state }) => state),
      MAX_SHOWN,
      ({ kind }) => kind,
    )
  }

  inspect(id: number): MessageDetail | null {
    return this.#details.get(id) ?? null
  }

  async #read(broker: SamplingNode): Promise<null> {
    const sinceMs = Math.max(this.#readUntilMs.get(broker) ?? 0, systemMonotonicMs() - MAX_AGE_MS)
    const samples =
      (await broker.sampledMessages?.(sinceMs, this.#isOverview).catch(() => null)) ?? null
    this.#failures.set(broker, samples?.failures ?? [])
    if (samples === null) return null

    const isShown = (endpoint: Endpoint): boolean => !this.#ignored.includes(endpoint)
    const messages = samples.messages.filter(({ from, to }) => isShown(from) && isShown(to))
    this.#readUntilMs.set(broker, samples.untilMs)
    this.#unshown = [...this.#unshown, ...messages].slice(-MAX_DETAILS)
    for (const { id, produces, consumes, acks = -1 } of samples.clients) {
      if (!isShown(id)) continue
      const roles = this.#clients.get(id)?.roles ?? new ClientRoles()
      roles.noteProduce(produces, acks)
      roles.noteFetch(consumes)
      setBounded(this.#clients, id, { roles, seenMs: samples.untilMs }, MAX_CLIENTS)
    }
    return null
  }
}

function isObstructed({ from, to }: SampledMessage, { nodes, cuts }: Obstacles): boolean {
  const process = nodes.find(({ id }) => id === to)?.process
  return hasExited(process) || cuts.some((cut) => cut.from === from && cut.to === to)
}
