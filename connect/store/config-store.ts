import { assert } from '../../src/base/assert.ts'
import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { Properties } from '../api/plugin-types.ts'
import type { TargetState } from '../common/run-state.ts'
import { configRecords, type ConfigRecord } from './config-records.ts'
import {
  configStateOf,
  INITIAL_STATE,
  replayConfigRecord,
  type ConfigChange,
  type ReplayState,
} from './config-replay.ts'
import type { ConfigState, RestartRequest, SessionKey } from './config-state.ts'

/** Receives every change after the initial read, including this worker's own writes. */
export type ConfigListener = (change: ConfigChange) => void

/**
 * Stores connector configs, task configs and target states (Java's ConfigBackingStore), by replaying
 * config topic records. A standalone worker has no topic, and replays its writes directly. A write
 * resolves once it is visible in `state()`, and rejects with `ConnectError`.
 */
export class ConfigStore {
  #replayed: ReplayState = INITIAL_STATE
  /** A cached snapshot, which every record invalidates. */
  #state: ConfigState | null = null
  /** Null during the initial read, which produces no notifications. */
  #listener: ConfigListener | null = null

  start(listener: ConfigListener): Promise<void> {
    this.#listener = listener
    return Promise.resolve()
  }

  state(): ConfigState {
    this.#state ??= configStateOf(this.#replayed)
    return this.#state
  }

  /** A null `target` keeps the current state, or means STARTED for a new connector. */
  putConnector(
    name: string,
    properties: RawConfigValues,
    target: TargetState | null,
  ): Promise<void> {
    const first = target === null ? [] : [configRecords.target(name, target)]
    return this.writeAsLeader('Error writing connector configuration to Kafka', [
      ...first,
      configRecords.connector(name, properties),
    ])
  }

  /** Also removes the connector's target state and tasks. */
  removeConnector(name: string): Promise<void> {
    return this.writeAsLeader('Error removing connector configuration from Kafka', [
      configRecords.connector(name, null),
      configRecords.target(name, null),
    ])
  }

  putTaskConfigs(name: string, configs: readonly Properties[]): Promise<void> {
    const tasks = configs.map((each, task) => configRecords.task({ connector: name, task }, each))
    // One write, so that another writer's task configs cannot come before the commit record.
    return this.writeAsLeader('Error writing task configurations to Kafka', [
      ...tasks,
      configRecords.commit(name, configs.length),
    ])
  }

  /** Any worker may write a target state. */
  putTarget(name: string, target: TargetState): Promise<void> {
    return this.writeAsAnyWorker('Error writing target state to Kafka', [
      configRecords.target(name, target),
    ])
  }

  putTaskCountRecord(name: string, taskCount: number): Promise<void> {
    return this.writeAsLeader('Error writing task count record to Kafka', [
      configRecords.taskCount(name, taskCount),
    ])
  }

  putSessionKey(key: SessionKey): Promise<void> {
    return this.writeAsLeader('Error writing session key to Kafka', [configRecords.sessionKey(key)])
  }

  putRestart(request: RestartRequest): Promise<void> {
    const record = configRecords.restart(request)
    return this.writeAsLeader(`Error writing ${record.key} to Kafka`, [record])
  }

  putLoggerLevel(namespace: string, level: string): Promise<void> {
    return this.writeAsAnyWorker('Error writing logger level to Kafka', [
      configRecords.loggerLevel(namespace, level),
    ])
  }

  protected replay(offset: number, key: string, value: Buffer | null): ConfigChange | null {
    const { replayed, change } = replayConfigRecord(this.#replayed, { offset, key, value })
    this.#replayed = replayed
    this.#state = null
    if (change !== null) this.#listener?.(change)
    return change
  }

  /** `_problem` is the error message for a failed write. */
  protected writeAsLeader(_problem: string, records: readonly ConfigRecord[]): Promise<void> {
    assert(this.#listener !== null, 'the store has started')
    for (const { key, value } of records) {
      this.replay(
        Math.max(0, this.#replayed.offset),
        key,
        value === null ? null : Buffer.from(value),
      )
    }
    return Promise.resolve()
  }

  protected writeAsAnyWorker(problem: string, records: readonly ConfigRecord[]): Promise<void> {
    return this.writeAsLeader(problem, records)
  }
}
