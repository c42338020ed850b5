import type { CountedWindow, WindowRun } from '../../../dashboard/model/index.ts'
import {
  KafkaStreams,
  StreamsBuilder,
  Suppressed,
  TimeWindows,
  type Topology,
} from '../../../platform/streams/index.ts'
import { present } from '../../../src/base/assert.ts'
import type { LessonEnvironment } from '../api/environment.ts'
import { fixtureOf } from '../runner/fixture-host.ts'

export const WINDOW_MS = 1000
const PAGE = 'home'
/** The demo logs nothing. A fatal error fails the round instead. */
const SILENT = { warn: () => undefined, error: () => undefined }

export interface ClickCountOptions {
  /** The suffix of the application ID and of the topic names. */
  readonly name: string
  readonly title: string
  readonly commitIntervalMs: number
  readonly graceMs: number
  readonly isCached?: boolean
  readonly isSuppressed?: boolean
}

interface Emitted {
  readonly windowStartMs: number
  readonly atMs: number
  readonly count: number
}

/** Runs a Kafka Streams application that counts clicks per window, and records what it does. */
export class ClickCount {
  readonly #env: LessonEnvironment
  readonly #options: ClickCountOptions
  readonly #applicationId: string
  readonly #input: string
  readonly #output: string
  readonly #commitsMs: number[] = []
  readonly #emitted: Emitted[] = []
  /** Includes the clicks that are still to be sent. */
  readonly #plannedMs: number[] = []
  #sentCount = 0
  #committedOffset = 0
  /** The timestamp at which the first window starts. */
  readonly #originMs = Math.floor(Date.now() / WINDOW_MS) * WINDOW_MS
  #startedMs: number | null = null
  #endedMs: number | null = null

  constructor(env: LessonEnvironment, options: ClickCountOptions) {
    this.#env = env
    this.#options = options
    this.#applicationId = `click-count-${options.name}`
    this.#input = `clicks-${options.name}`
    this.#output = `counts-${options.name}`
  }

  get elapsedMs(): number {
    const nowMs = this.#endedMs ?? performance.now()
    return Math.round(nowMs - (this.#startedMs ?? nowMs))
  }

  state(): WindowRun {
    const sent = Map.groupBy(this.#plannedMs.slice(0, this.#sentCount), windowStartOf)
    return {
      title: this.#options.title,
      elapsedMs: this.elapsedMs,
      commitsMs: [...this.#commitsMs],
      windows: [...sent].map(([startMs, inputsMs]) => this.#describeWindow(startMs, inputsMs)),
    }
  }

  /** Runs the application until `work` has finished. Rejects if the application fails. */
  async run(work: () => Promise<void>): Promise<void> {
    const env = this.#env
    const host = fixtureOf(env)
    await Promise.all([env.createTopic(this.#input), env.createTopic(this.#output)])
    const streams = new KafkaStreams(this.#topology(), {
      applicationId: this.#applicationId,
      bootstrapServers: host.k.bootstrapServers,
      clientId: 'counter',
      commitIntervalMs: this.#options.commitIntervalMs,
      logger: SILENT,
    })
    // A clean shutdown would wait for brokers that the student may have broken.
    const abandon = (): void => {
      this.#endedMs ??= performance.now()
      streams.kill()
    }
    host.signal.addEventListener('abort', abandon, { once: true })
    await env.during('the application to start', () => host.change(streams.start()))
    host.note(`The application starts: ${this.#options.title}`)
    this.#startedMs = performance.now()
    streams.on('commit', ({ offsets }) => {
      if (this.#endedMs !== null) return

      const input = offsets.find(({ topic }) => topic === this.#input)
      this.#committedOffset = input?.offset ?? this.#committedOffset
      this.#commitsMs.push(this.elapsedMs)
    })
    await Promise.race([work(), streams.closed])
    this.#endedMs ??= performance.now()
    await env.during('the application to close', () => streams.close())
    host.signal.removeEventListener('abort', abandon)
  }

  /**
   * Sends each click when the run reaches its time, and waits until the last one is committed.
   * A commit always falls inside the last window if that has several clicks. Without this, an
   * application that is behind on a busy machine could read the whole window between two commits.
   */
  async send(timesMs: readonly number[]): Promise<void> {
    const lastMs = present(timesMs.at(-1), 'the last click')
    this.#plannedMs.push(...timesMs)

    const offsets = await this.#sendWhenDue(timesMs.slice(0, -1))
    const firstOfLastWindow = offsets[timesMs.findIndex((ms) => ms >= windowStartOf(lastMs))]
    if (firstOfLastWindow !== undefined) await this.#waitForCommit(firstOfLastWindow)

    const [lastOffset] = await this.#sendWhenDue([lastMs])
    await this.#waitForCommit(present(lastOffset, 'the last offset'))
  }

  /** The number of records in the output topic. */
  async countOutput(): Promise<number> {
    return (await this.#env.read(this.#output)).length
  }

  /** Returns the clicks' offsets. Overdue clicks share a batch, so slow sends keep the click rate. */
  async #sendWhenDue(timesMs: readonly number[]): Promise<readonly number[]> {
    const env = this.#env
    const offsets: number[] = []

    await env.during('the clicks to be sent', async () => {
      while (offsets.length < timesMs.length) {
        const nextMs = present(timesMs[offsets.length], 'the next click')
        await env.sleep(Math.max(0, nextMs - this.elapsedMs))

        const nowMs = Math.max(nextMs, this.elapsedMs)
        const clicks = timesMs
          .slice(offsets.length)
          .filter((timeMs) => timeMs <= nowMs)
          .map((timeMs) => ({ key: PAGE, value: 'click', timestampMs: this.#originMs + timeMs }))
        this.#sentCount += clicks.length

        const written = await fixtureOf(env).k.produce(this.#input, clicks)
        offsets.push(...written.map(({ offset }) => offset))
      }
    })

    return offsets
  }

  async #waitForCommit(offset: number): Promise<void> {
    await this.#env.until(
      'the application to commit the clicks',
      () => this.#committedOffset > offset,
    )
  }

  #topology(): Topology {
    const { graceMs, isCached = true, isSuppressed = false } = this.#options
    const builder = new StreamsBuilder()
    const counts = builder
      .stream(this.#input)
      .groupByKey()
      .windowedBy(TimeWindows.of({ sizeMs: WINDOW_MS, graceMs }))
      .count({ materialized: { name: 'counts', storeType: 'inMemory', caching: isCached } })
    const results = isSuppressed ? counts.suppress(Suppressed.untilWindowCloses()) : counts
    results
      .toStream()
      .peek(({ window }, count) => {
        const windowStartMs = window.startMs - this.#originMs
        this.#emitted.push({ windowStartMs, atMs: this.elapsedMs, count })
      })
      .map(({ key, window }, count) => [
        `${key}@${new Date(window.startMs).toISOString()}`,
        String(count),
      ])
      .to(this.#output)
    return builder.build()
  }

  #describeWindow(startMs: number, inputsMs: readonly number[]): CountedWindow {
    const total = this.#plannedMs.filter((timeMs) => windowStartOf(timeMs) === startMs).length
    const results = this.#emitted
      .filter(({ windowStartMs }) => windowStartMs === startMs)
      .map(({ atMs, count }) => ({ atMs, count, isFinal: count >= total }))
    return { startMs, endMs: startMs + WINDOW_MS, inputsMs, results }
  }
}

function windowStartOf(timeMs: number): number {
  return timeMs - (timeMs % WINDOW_MS)
}
