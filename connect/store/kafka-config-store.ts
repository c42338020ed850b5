import type { RawConfigValues } from '../../src/base/config-validation.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { Clock } from '../../src/ports/clock.ts'
import type { Properties } from '../api/plugin-types.ts'
import { ConnectError } from '../api/errors.ts'
import type {
  ConfigListener,
  ConfigState,
  ConfigStore,
  RestartRequest,
  SessionKey,
} from './config-store.ts'
import type { TargetState } from '../common/run-state.ts'
import {
  configStateOf,
  replayConfigRecord,
  INITIAL_STATE,
  type ReplayState,
} from './config-replay.ts'
import { notifyListener } from './config-listeners.ts'
import { configRecords, type ConfigRecord } from './config-records.ts'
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
export class KafkaConfigStore implements ConfigStore {
  readonly #options: KafkaConfigStoreOptions
  readonly #log: TopicLog
  #replayed: ReplayState = INITIAL_STATE
  /** A cached snapshot, which every record invalidates. */
  #state: ConfigState | null = null
  /** Null during the initial read, which produces no notifications. */
  #listener: ConfigListener | null = null

  constructor(options: KafkaConfigStoreOptions) {
    this.#options = options
    this.#log = options.openLog((record) => this.#onRecord(record))
  }

  async start(listener: ConfigListener): Promise<void> {
    await this.#log.start()
    const count = await this.#log.partitionCount()
    if (count > 1) {
      throw new ConfigError(
        `Topic '${this.#options.topic}' supplied via the 'config.storage.topic' property is required to have a single partition in order to guarantee consistency of connector configurations, but found ${count} partitions.`,
      )
    }
    this.#listener = listener
  }

  async stop(): Promise<void> {
    await this.#options.leaderWriter?.close()
    await this.#log.stop()
  }

  state(): ConfigState {
    this.#state ??= configStateOf(this.#replayed)
    return this.#state
  }

  refresh(timeoutMs: number): Promise<void> {
    return within(this.#options.clock, timeoutMs, 'reading the config topic', this.#log.readToEnd())
  }

  get hasWritePrivileges(): boolean {
    return this.#options.leaderWriter?.isClaimed ?? true
  }

  async claimWrites(): Promise<void> {
    await this.#options.leaderWriter?.claim()
  }

  putConnector(
    name: string,
    properties: RawConfigValues,
    target: TargetState | null,
  ): Promise<void> {
    const first = target === null ? [] : [configRecords.target(name, target)]
    return this.#writeAsLeader('Error writing connector configuration to Kafka', [
      ...first,
      configRecords.connector(name, properties),
    ])
  }

  removeConnector(name: string): Promise<void> {
    return this.#writeAsLeader('Error removing connector configuration from Kafka', [
      configRecords.connector(name, null),
      configRecords.target(name, null),
    ])
  }

  putTaskConfigs(name: string, configs: readonly Properties[]): Promise<void> {
    const tasks = configs.map((each, task) => configRecords.task({ connector: name, task }, each))
    // One write, so that another writer's task configs cannot come before the commit record.
    return this.#writeAsLeader('Error writing task configurations to Kafka', [
      ...tasks,
      configRecords.commit(name, configs.length),
    ])
  }

  /** Any worker may write a target state. */
  async putTarget(name: string, target: TargetState): Promise<void> {
    const record = configRecords.target(name, target)
    await this.#write('Error writing target state to Kafka', () => this.#log.sendAndRead([record]))
  }

  putTaskCountRecord(name: string, taskCount: number): Promise<void> {
    return this.#writeAsLeader('Error writing task count record to Kafka', [
      configRecords.taskCount(name, taskCount),
    ])
  }

  putSessionKey(key: SessionKey): Promise<void> {
    return this.#writeAsLeader('Error writing session key to Kafka', [
      configRecords.sessionKey(key),
    ])
  }

  putRestart(request: RestartRequest): Promise<void> {
    const record = configRecords.restart(request)
    return this.#writeAsLeader(`Error writing ${record.key} to Kafka`, [record])
  }

  async putLoggerLevel(namespace: string, level: string): Promise<void> {
    const record = configRecords.loggerLevel(namespace, level)
    await this.#write('Error writing logger level to Kafka', () => this.#log.sendAndRead([record]))
  }

  #writeAsLeader(problem: string, records: readonly ConfigRecord[]): Promise<void> {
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
    const record = { offset, key: key?.toString() ?? '', value }
    const { replayed, change } = replayConfigRecord(this.#replayed, record)
    this.#replayed = replayed
    this.#state = null
    const listener = this.#listener
    if (change === null) return
    if (listener !== null) notifyListener(listener, change, this.#options.onIgnored)
    else if (change.kind === 'ignored') this.#options.onIgnored(change.reason)
  }
}
