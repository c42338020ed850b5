import type { SinkRecord, SinkTask, SinkTaskContext } from '../../../connect/api/plugin-types.ts'
import type { Gate, MemoryStore } from './memory-stores.ts'

export const START_MS = Date.UTC(2024, 0, 1)
const PARTITION = { topic: 't', partition: 0 }

export function sinkRecords(records: readonly Partial<SinkRecord>[]): SinkRecord[] {
  return records.map((record, offset) => ({
    topic: 't',
    originalTopic: 't',
    kafkaPartition: 0,
    originalPartition: 0,
    offset,
    key: null,
    keySchema: null,
    value: offset,
    valueSchema: null,
    headers: [],
    timestampMs: START_MS,
    timestampType: 'CreateTime',
    ...record,
  }))
}

export interface RunOptions {
  readonly store: MemoryStore
  readonly settings: Readonly<Record<string, string>>
  readonly records: readonly SinkRecord[]
  readonly committed?: number
  readonly nowMs?: number
  readonly gate?: Gate
}

/** Drives a task on one partition like a worker does, one poll at a time. */
export class StorageRun {
  readonly task: SinkTask
  readonly warnings: string[] = []
  readonly reported: string[] = []
  nowMs: number
  committed: number
  isPaused = false
  timeoutMs: number | null = null
  #position: number
  #rewind: number | null = null
  readonly #options: RunOptions

  private constructor(options: RunOptions) {
    this.#options = options
    this.task = options.store.createTask(options.gate ?? (async () => {}))
    this.nowMs = options.nowMs ?? START_MS
    this.committed = this.#position = options.committed ?? 0
  }

  static async start(options: RunOptions): Promise<StorageRun> {
    const run = new StorageRun(options)
    await run.task.start({ ...options.store.settings, ...options.settings }, run.#context())
    await run.task.open?.([PARTITION])
    return run
  }

  async poll(maxRecords = Infinity): Promise<void> {
    this.#position = this.#rewind ?? this.#position
    this.#rewind = null
    const end = this.isPaused ? this.#position : this.#position + maxRecords
    const records = this.#options.records.slice(this.#position, end)
    await this.task.put(records)
    this.#position += records.length
  }

  async commit(): Promise<void> {
    const [safe] = (await this.task.preCommit?.([{ ...PARTITION, offset: this.#position }])) ?? []
    await this.#options.gate?.().catch(() => undefined)
    if (safe !== undefined && safe.offset <= this.#position) this.committed = safe.offset
  }

  /** Polls and commits often enough for recovery and replays, while the clock stands still. */
  async drain(): Promise<this> {
    for (let round = 0; round < 10; round++) {
      await this.poll()
      await this.commit()
    }
    return this
  }

  #context(): SinkTaskContext {
    const isTolerant = this.#options.settings['errors.tolerance'] === 'all'
    const report = async ({ offset }: SinkRecord, { message }: Error) =>
      void this.reported.push(`${offset}: ${message}`)
    return {
      connector: 'test',
      task: 0,
      signal: new AbortController().signal,
      nowMs: () => this.nowMs,
      sleep: async () => {},
      warn: (message) => this.warnings.push(message),
      assignment: () => [PARTITION],
      rewind: ([first]) => (this.#rewind = first!.offset),
      timeout: (ms) => (this.timeoutMs = ms),
      pause: () => (this.isPaused = true),
      resume: () => (this.isPaused = false),
      requestCommit: () => {},
      errantRecords: isTolerant ? { report } : null,
    }
  }
}
