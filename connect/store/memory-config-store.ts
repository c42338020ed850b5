import { present } from '../../src/base/assert.ts'
import type { ConfigListener, ConfigState, ConfigStore } from './config-store.ts'
import {
  configStateOf,
  replayConfigRecord,
  INITIAL_STATE,
  type ReplayState,
} from './config-replay.ts'
import { notifyListener, RecordConfigStore } from './record-config-store.ts'
import type { ConfigRecord } from './config-records.ts'

/** A standalone worker's config store, which replays config topic records in memory. */
export class MemoryConfigStore extends RecordConfigStore implements ConfigStore {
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

  protected writeAsLeader(_problem: string, records: readonly ConfigRecord[]): Promise<void> {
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
