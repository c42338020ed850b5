import type { FeedItem } from '../model/feed-item.ts'
import { applyPatch, diffFrames, EMPTY_FRAME } from '../model/frame-patch.ts'
import type { Frame } from '../model/frame.ts'
import {
  FAULT_INJECTED,
  type RecordedOutcome,
  type Recording,
  type RecordingStep,
} from '../model/recording.ts'
import type { MessageDetail, MessageState } from '../../failures/history/traffic.ts'
import { RunFeed } from './run-feed.ts'
import { shiftRecording } from './shift-recording.ts'

const INTERVAL_MS = 200
/** The interval after a notable event, so that a fault and its effects become separate steps. */
const SHORT_INTERVAL_MS = 20
/** Thinning keeps the first step, the last step and at least one between them. */
const MIN_STEPS = 3

export interface RecordingLimits {
  readonly steps: number
  /** The size of all patches and decoded messages as JSON. */
  readonly patchBytes: number
  readonly feedItems: number
}

const LIMITS: RecordingLimits = { steps: 1000, patchBytes: 8 * 1024 * 1024, feedItems: 5000 }

/** The number of messages with records, and of other messages, that a replay keeps per step. */
const [MAX_ORDINARY, MAX_NOTABLE] = [6, 6]

/**
 * Collects the frames and the feed of one run. At a limit it drops about half of the steps or feed
 * items, so a run of any length fits. It has no clock and performs no I/O.
 */
export class Recorder {
  readonly feed: RunFeed
  /** Notes on the data that the frames of this run omit. */
  readonly notes: string[] = []
  readonly #limits: RecordingLimits
  #steps: RecordingStep[] = []
  #details = new Map<number, MessageDetail>()
  #frame = EMPTY_FRAME
  /** All messages of the last frame. The recorded step has only a selection. */
  #messages = EMPTY_FRAME.messages
  #feedVersion = 0
  #patchBytes = 0
  #feedItems = 0
  #droppedSteps = 0
  #droppedItems = 0

  constructor(limits: Partial<RecordingLimits> = {}, feed: RunFeed = new RunFeed()) {
    this.feed = feed
    this.#limits = { ...LIMITS, ...limits }
  }

  /** Whether it is time for another frame. */
  isDue(nowMs: number): boolean {
    const hasNews = this.feed.notableVersion > this.#feedVersion
    return (
      nowMs - (this.#steps.at(-1)?.patch.atMs ?? -Infinity) >=
      (hasNews ? SHORT_INTERVAL_MS : INTERVAL_MS)
    )
  }

  /** Adds a step with the frame and the new feed items. */
  add(whole: Frame, inspect?: (message: number) => MessageDetail | null): void {
    const frame = { ...whole, messages: replayedMessages(whole.messages, this.#messages) }
    this.#messages = whole.messages
    for (const { id } of frame.messages) {
      const detail = this.#details.has(id) ? null : (inspect?.(id) ?? null)
      if (detail === null) continue
      this.#details.set(id, detail)
      this.#patchBytes += sizeOf(detail)
    }
    const step = { patch: diffFrames(this.#frame, frame), feed: this.feed.since(this.#feedVersion) }
    this.#feedVersion = this.feed.version
    this.#frame = frame
    this.#steps.push(step)
    this.#patchBytes += sizeOf(step.patch)
    this.#feedItems += step.feed.length
    while (this.#steps.length > MIN_STEPS && this.#hasTooManySteps()) this.#thinSteps()
    if (this.#feedItems > this.#limits.feedItems) this.#thinFeed()
  }

  /** `notes` identify the run. */
  toRecording(outcome: RecordedOutcome, notes: readonly string[]): Recording {
    const [steps, items] = [this.#droppedSteps, this.#droppedItems]
    const omitted = `To limit its size, the replay omits ${steps} steps and ${items} events.`
    return shiftRecording({
      steps: [...this.#steps],
      details: Object.fromEntries(this.#details),
      outcome,
      notes: [...notes, ...this.notes, ...(steps + items > 0 ? [omitted] : [])],
    })
  }

  #hasTooManySteps(): boolean {
    return this.#steps.length > this.#limits.steps || this.#patchBytes > this.#limits.patchBytes
  }

  /** The feed items of a dropped step move to the next step that is kept. */
  #thinSteps(): void {
    const kept = selectSteps(this.#steps)
    const steps: RecordingStep[] = []
    let [frame, previous] = [EMPTY_FRAME, EMPTY_FRAME]
    let feed = new Map<number, FeedItem>()
    const shown = new Set<number>()
    for (const step of this.#steps) {
      frame = applyPatch(frame, step.patch)
      for (const item of step.feed) feed.set(item.id, item)
      if (!kept.has(step)) continue
      steps.push({ patch: diffFrames(previous, frame), feed: [...feed.values()] })
      for (const { id } of frame.messages) shown.add(id)
      previous = frame
      feed = new Map()
    }
    this.#droppedSteps += this.#steps.length - steps.length
    this.#steps = steps
    this.#details = new Map([...this.#details].filter(([id]) => shown.has(id)))
    const parts = [...steps.map(({ patch }) => patch), ...this.#details.values()]
    this.#patchBytes = parts.reduce((sum, part) => sum + sizeOf(part), 0)
    this.#feedItems = steps.reduce((sum, step) => sum + step.feed.length, 0)
  }

  /** Drops the least important items first, and of those the oldest. */
  #thinFeed(): void {
    const items = this.#steps.flatMap(({ feed }) => feed).sort((a, b) => rankOf(a) - rankOf(b))
    const dropped = new Set(items.slice(0, items.length - Math.ceil(this.#limits.feedItems / 2)))
    this.#steps = this.#steps.map(({ patch, feed }) => ({
      patch,
      feed: feed.filter((item) => !dropped.has(item)),
    }))
    this.#droppedItems += dropped.size
    this.#feedItems = items.length - dropped.size
  }
}

/** Selects the first step, the last step, and the most important one in each of equal periods. */
function selectSteps(steps: readonly RecordingStep[]): ReadonlySet<RecordingStep | undefined> {
  const [first, last] = [steps[0], steps.at(-1)]
  const startMs = first?.patch.atMs ?? 0
  const periodMs = ((last?.patch.atMs ?? 0) - startMs + 1) / Math.floor(steps.length / 2 - 1)
  const periods = Map.groupBy(steps.slice(1, -1), ({ patch }) =>
    Math.floor((patch.atMs - startMs) / periodMs),
  )
  const beforeTruncation = new Set(
    steps.filter((_, index) =>
      steps[index + 1]?.feed.some(({ kind }) => kind === 'replica.truncated'),
    ),
  )
  // The step before a truncation is the only one that has the divergent records.
  const rank = (step: RecordingStep): number =>
    step.feed.reduce((max, i) => Math.max(max, rankOf(i)), beforeTruncation.has(step) ? 1.5 : 0)
  const best = [...periods.values()].map((all) => all.sort((a, b) => rank(a) - rank(b)).at(-1))
  return new Set([first, ...best, last])
}

function rankOf({ kind, level }: FeedItem): number {
  return kind === FAULT_INJECTED ? 2 : Number(level !== 'info')
}

function sizeOf(part: object): number {
  return Buffer.byteLength(JSON.stringify(part))
}

/** Selects the messages for a step of a replay: the last few that have ended since the previous one. */
function replayedMessages(
  messages: readonly MessageState[],
  previous: readonly MessageState[],
): readonly MessageState[] {
  const ended = new Set(previous.filter(hasEnded).map(({ id }) => id))
  const news = messages.filter(
    ({ id, kind, status }) => kind !== 'routine' && status !== 'in-flight' && !ended.has(id),
  )
  const ordinary = news.filter((message) => !isNotable(message))
  // The path of a record is easier to follow from its beginning.
  const start = ordinary.findLastIndex(
    ({ api, isResponse }, i) =>
      api === 'Produce' && !isResponse && i <= ordinary.length - MAX_ORDINARY,
  )
  const notable = news
    .filter(isNotable)
    .sort((a, b) => Number(b.kind === 'coordinate') - Number(a.kind === 'coordinate'))
  const kept = new Set([
    ...(start < 0 ? ordinary.slice(-MAX_ORDINARY) : ordinary.slice(start, start + MAX_ORDINARY)),
    ...notable.slice(-MAX_NOTABLE),
  ])
  return news.filter((message) => kept.has(message))
}

function hasEnded({ status }: MessageState): boolean {
  return status === 'arrived' || status === 'lost'
}

function isNotable({ kind, status, error, isResponse, partitions }: MessageState): boolean {
  // Without records or an error, a response to a follower reports a diverging log.
  const isDiverging =
    kind === 'replicate' && isResponse && partitions.some(({ count }) => count === 0)
  return kind === 'coordinate' || status !== 'arrived' || error !== undefined || isDiverging
}
