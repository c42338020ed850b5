import { present } from '../../src/base/assert.ts'
import type { RawConfigValues } from '../../src/base/config-validation.ts'
import type { Properties } from '../api/plugin-types.ts'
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

/** A standalone worker's config store, which replays config topic records in memory. */
export class MemoryConfigStore implements ConfigStore {
  #replayed: ReplayState = INITIAL_STATE
  #state: ConfigState = configStateOf(INITIAL_STATE)
  #listener: ConfigListener | null = null

  start(listener: ConfigListener): Promise<void> {
    this.#listener = listener
    return Promise.resolve()
  }

  stop(): Promise<void> {
    return Promise.resolve()
  }

  state(): ConfigState {
    return this.#state
  }

  refresh(): Promise<void> {
    return Promise.resolve()
  }

  putConnector(
    name: string,
    properties: RawConfigValues,
    target: TargetState | null,
  ): Promise<void> {
    const first = target === null ? [] : [configRecords.target(name, target)]
    return this.#write(...first, configRecords.connector(name, properties))
  }

  removeConnector(name: string): Promise<void> {
    return this.#write(configRecords.connector(name, null), configRecords.target(name, null))
  }

  putTaskConfigs(name: string, configs: readonly Properties[]): Promise<void> {
    const tasks = configs.map((config, task) =>
      configRecords.task({ connector: name, task }, config),
    )
    return this.#write(...tasks, configRecords.commit(name, configs.length))
  }

  putTarget(name: string, target: TargetState): Promise<void> {
    return this.#write(configRecords.target(name, target))
  }

  putTaskCountRecord(name: string, taskCount: number): Promise<void> {
    return this.#write(configRecords.taskCount(name, taskCount))
  }

  putSessionKey(key: SessionKey): Promise<void> {
    return this.#write(configRecords.sessionKey(key))
  }

  putRestart(request: RestartRequest): Promise<void> {
    return this.#write(configRecords.restart(request))
  }

  putLoggerLevel(namespace: string, level: string): Promise<void> {
    return this.#write(configRecords.loggerLevel(namespace, level))
  }

  #write(...records: readonly ConfigRecord[]): Promise<void> {
    const listener = present(this.#listener, 'the listener of a started store')
    for (const { key, value } of records) {
      const record = {
        offset: Math.max(0, this.#replayed.offset),
        key,
        value: value === null ? null : Buffer.from(value),
      }
      const { replayed, change } = replayConfigRecord(this.#replayed, record)
      this.#replayed = replayed
      this.#state = configStateOf(replayed)
      if (change !== null) notifyListener(listener, change, () => undefined)
    }
    return Promise.resolve()
  }
}
