import { ConfigError } from '../../src/base/errors.ts'
import type { Clock } from '../../src/ports/clock.ts'
import { ConnectError } from '../api/errors.ts'
import { ConfigStore, type ConfigListener } from './config-store.ts'
import type { ConfigRecord } from './config-records.ts'
import { LostClaimError, type LeaderWriter } from './config-writer.ts'
import { within } from '../../src/client/topic-log/deadline.ts'
import type { LogRecord, OpenTopicLog, TopicLog } from '../../src/client/topic-log/topic-log.ts'

/** Kafka's fixed timeout for writing records and reading them back. */
const WRITE_MS = 30_000

export interface KafkaConfigStoreOptions {
  readonly topic: string
  readonly openLog: OpenTopicLog
  /** Null if the leader's writes are not fenced. */
  readonly leaderWriter: LeaderWriter | null
  readonly clock: Clock
  /** Called for each malformed or unknown record. */
  readonly onIgnored: (reason: string) => void
}

/** Stores configs in the single-partition config topic (Java's KafkaConfigBackingStore). */
export class KafkaConfigStore extends ConfigStore {
  readonly #options: KafkaConfigStoreOptions
  readonly #log: TopicLog

  constructor(options: KafkaConfigStoreOptions) {
    super()
    this.#options = options
    this.#log = options.openLog((record) => this.#onRecord(record))
  }

  override async start(listener: ConfigListener): Promise<void> {
    await this.#log.start()
    const count = await this.#log.partitionCount()
    if (count > 1) {
      throw new ConfigError(
        `Topic '${this.#options.topic}' supplied via the 'config.storage.topic' property is required to have a single partition in order to guarantee consistency of connector configurations, but found ${count} partitions.`,
      )
    }
    await super.start(listener)
  }

  async stop(): Promise<void> {
    await this.#options.leaderWriter?.close()
    await this.#log.stop()
  }

  /** Reads to the end of the topic. Rejects after `timeoutMs`. */
  refresh(timeoutMs: number): Promise<void> {
    return within(this.#options.clock, timeoutMs, 'reading the config topic', this.#log.readToEnd())
  }

  /** False until `claimWrites` succeeds, if the leader's writes are fenced. */
  get hasWritePrivileges(): boolean {
    return this.#options.leaderWriter?.isClaimed ?? true
  }

  /** Fences previous leaders. */
  async claimWrites(): Promise<void> {
    await this.#options.leaderWriter?.claim()
  }

  protected override async writeAsAnyWorker(
    problem: string,
    records: readonly ConfigRecord[],
  ): Promise<void> {
    await this.#write(problem, () => this.#log.sendAndRead(records))
  }

  protected override writeAsLeader(
    problem: string,
    records: readonly ConfigRecord[],
  ): Promise<void> {
    const { leaderWriter } = this.#options
    if (leaderWriter === null) return this.#write(problem, () => this.#log.sendAndRead(records))
    return this.#write(problem, async () => {
      await leaderWriter.write(records)
      await this.#log.readToEnd()
    })
  }

  async #write(problem: string, write: () => Promise<unknown>): Promise<void> {
    try {
      await within(this.#options.clock, WRITE_MS, 'writing to the config topic', write())
    } catch (error) {
      if (error instanceof LostClaimError) throw error
      throw new ConnectError(problem, { cause: error })
    }
  }

  #onRecord({ offset, key, value }: LogRecord): void {
    const change = this.replay(offset, key?.toString() ?? '', value)
    if (change?.kind === 'ignored') this.#options.onIgnored(change.reason)
  }
}
