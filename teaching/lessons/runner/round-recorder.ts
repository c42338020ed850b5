import { setTimeout as pause } from 'node:timers/promises'
import type { ClusterSource } from '../../../fixture/dashboard/cluster-source.ts'
import type { RecordedOutcome, Recording } from '../../../dashboard/model/index.ts'
import { Recorder } from '../../../dashboard/frames/recorder.ts'
import type { FixtureHost } from './fixture-host.ts'

const POLL_MS = 20
/** A lesson's own view is a chart, which should grow smoothly. */
const EXHIBIT_INTERVAL_MS = 100
/** The lesson panel reports a round's result. */
const NO_VERDICT: RecordedOutcome = {
  verdict: 'pass',
  summary: '',
  details: [],
  violationMs: null,
  timeline: [],
}

/** Records the frames and the feed of a live cluster during one action. */
export class RoundRecorder {
  readonly #recorder = new Recorder()
  readonly #source: ClusterSource
  readonly #host: FixtureHost
  #feedVersion: number
  #exhibitDueMs = Infinity

  constructor(source: ClusterSource, host: FixtureHost) {
    this.#source = source
    this.#host = host
    this.#feedVersion = source.feed.version
  }

  get recording(): Recording {
    return this.#recorder.toRecording(NO_VERDICT, [])
  }

  /** The first step precedes the action, and the last one follows it. */
  async record<T>(action: () => Promise<T>): Promise<T> {
    await this.#addStep()
    const ended = new AbortController()
    // The end of the attempt also ends the recording of an action that never settles.
    const recorded = this.#follow(AbortSignal.any([ended.signal, this.#host.signal]))
    try {
      return await action()
    } finally {
      ended.abort()
      await recorded
    }
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      await pause(POLL_MS)
      this.#copyFeed()
      const nowMs = this.#source.nowMs()
      if (signal.aborted || this.#recorder.isDue(nowMs) || nowMs >= this.#exhibitDueMs) {
        await this.#addStep()
      }
    }
  }

  async #addStep(): Promise<void> {
    const frame = this.#host.amend(await this.#source.frame())
    this.#copyFeed()
    this.#recorder.add(frame, (message) => this.#source.inspect(message))
    if (frame.exhibits.length > 0) this.#exhibitDueMs = frame.atMs + EXHIBIT_INTERVAL_MS
  }

  #copyFeed(): void {
    const { feed } = this.#source
    for (const { id, atMs, kind, level, text } of feed.since(this.#feedVersion)) {
      // An older item is a summary whose count has grown.
      if (id <= this.#feedVersion) continue
      if (kind === 'fault' && level === 'problem') this.#recorder.feed.noteFault(atMs, text)
      else this.#recorder.feed.note(atMs, kind, [level, text])
    }
    this.#feedVersion = feed.version
  }
}
