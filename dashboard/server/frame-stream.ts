import type { Writable } from 'node:stream'
import { clearTimeout, setTimeout, systemMonotonicMs } from '../../src/real/system-timers.ts'
import type { EventFeed } from '../frames/event-feed.ts'
import { diffFrames, EMPTY_FRAME } from '../model/frame-patch.ts'
import { hasRecords, type Frame } from '../model/frame.ts'
import type { StreamMessage } from '../model/page-data.ts'
import type { MessageDetail } from '../../platform/history/traffic.ts'

const MIN_INTERVAL_MS = 250
const MAX_INTERVAL_MS = 2000
/** The pause after a frame is this many times its cost, which limits the share of the CPU. */
const PAUSE_FACTOR = 100
/** Nobody can follow offsets that move this fast, and repainting them takes CPU from the brokers. */
const BUSY_OFFSETS_PER_MS = 2
const BUSY_INTERVAL_MS = 2000

/** What a dashboard shows. */
export interface FrameSource {
  readonly feed: EventFeed
  /**
   * Samples the cluster. It must not reject, and must not wait long for an unresponsive node. An
   * overview may omit the messages and the tails of the logs.
   */
  frame(isOverview?: boolean): Promise<Frame>
  /** Decodes a message of a frame. Null if it is no longer kept. */
  inspect?(message: number): MessageDetail | null
}

/** The state that a subscriber has been sent. */
interface Position {
  readonly frame: Frame
  readonly feedVersion: number
  readonly isBusy: boolean
}

const START: Position = { frame: EMPTY_FRAME, feedVersion: 0, isBusy: false }

/**
 * Samples a source while it has subscribers, and sends them the changes as server-sent events. A
 * subscriber gets nothing while its last message is unsent, and later gets one patch for all that
 * it missed. A stalled browser therefore holds one message and one frame, however long it stalls.
 */
export class FrameStream {
  readonly #source: FrameSource
  readonly #subscribers = new Map<Writable, Position>()
  readonly #overviews = new WeakSet<Writable>()
  #timer: ReturnType<typeof setTimeout> | undefined
  #isSampling = false
  #latest = START
  /** Until then, only an event or a new subscriber causes a frame. */
  #busyUntilMs = 0

  constructor(source: FrameSource) {
    this.#source = source
  }

  get size(): number {
    return this.#subscribers.size
  }

  /** Sends the first frame at once. The subscription ends when `output` closes. */
  subscribe(output: Writable, isOverview = false): void {
    if (isOverview) this.#overviews.add(output)
    this.#subscribers.set(output, START)
    this.#busyUntilMs = 0
    output.once('close', () => {
      this.#subscribers.delete(output)
      if (this.size === 0) clearTimeout(this.#timer)
    })
    void this.#tick()
  }

  async #tick(): Promise<void> {
    if (this.#isSampling) return
    clearTimeout(this.#timer)
    const startMs = systemMonotonicMs()
    const hasEvents = this.#source.feed.version > this.#latest.feedVersion
    const isDue = hasEvents || startMs >= this.#busyUntilMs
    const outputs = [...this.#subscribers.keys()]
    if (isDue && outputs.some(isReady)) {
      this.#isSampling = true
      const isOverview = outputs.every((each) => this.#overviews.has(each))
      const frame = await this.#source.frame(isOverview)
      this.#isSampling = false

      const isBusy = growsFast(this.#latest.frame, frame)
      if (isBusy) this.#busyUntilMs = startMs + BUSY_INTERVAL_MS
      this.#latest = { frame, feedVersion: this.#source.feed.version, isBusy }
      this.#send(this.#latest)
    }
    if (this.size === 0) return
    const pauseMs = (systemMonotonicMs() - startMs) * PAUSE_FACTOR
    const intervalMs = Math.min(MAX_INTERVAL_MS, Math.max(MIN_INTERVAL_MS, pauseMs))
    this.#timer = setTimeout(() => void this.#tick(), intervalMs)
  }

  #send(latest: Position): void {
    // Subscribers that are up to date share a position, and so a message.
    const messages = new Map<Position, string>()
    for (const [output, position] of this.#subscribers) {
      if (!isReady(output)) continue

      if (latest.isBusy && this.#overviews.has(output)) {
        const next = { ...latest, frame: keepOffsets(position.frame, latest.frame) }
        output.write(this.#encode(position, next))
        this.#subscribers.set(output, next)
        continue
      }

      const text = messages.get(position) ?? this.#encode(position, latest)
      messages.set(position, text)
      output.write(text)
      this.#subscribers.set(output, latest)
    }
  }

  #encode(from: Position, { frame, isBusy }: Position): string {
    const message: StreamMessage = {
      patch: diffFrames(from.frame, frame),
      feed: this.#source.feed.since(from.feedVersion),
      ...(isBusy && { isBusy }),
    }
    return `data: ${JSON.stringify(message)}\n\n`
  }
}

/** Under load every log changes in every frame, but an overview shows only whether it is empty. */
function keepOffsets(sent: Frame, frame: Frame): Frame {
  const partitions = frame.partitions.map((partition, index) => {
    const old = sent.partitions[index]
    const isSame =
      old?.id === partition.id &&
      old.leader === partition.leader &&
      old.stall === partition.stall &&
      old.isr.length === partition.isr.length &&
      old.replicas.length === partition.replicas.length &&
      hasRecords(old) === hasRecords(partition)
    return isSame ? old : partition
  })
  return { ...frame, partitions }
}

function growsFast(before: Frame, after: Frame): boolean {
  const sumOfEnds = ({ partitions }: Frame): number =>
    partitions.reduce((sum, { replicas }) => sum + (replicas[0]?.log?.end ?? 0), 0)
  return sumOfEnds(after) - sumOfEnds(before) > BUSY_OFFSETS_PER_MS * (after.atMs - before.atMs)
}

function isReady(output: Writable): boolean {
  return output.writableLength === 0
}
