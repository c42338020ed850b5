import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { NO_HEADERS, type CurrentRecord } from '../../../platform/streams/api/record.ts'
import type {
  ChangelogRecord,
  OpenStore,
  StoreBuilder,
} from '../../../platform/streams/api/store-builder.ts'
import type { RecordCache } from '../../../platform/streams/state/record-cache.ts'
import { memoryStorage, type TaskStorage } from '../../../platform/streams/state/task-storage.ts'

/** A directory that is deleted when the test ends. */
export function stateDirectory(): string {
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-state-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

/** Stands in for a task: opens stores, and records what they log and drop. */
export class StoreHarness {
  readonly current: CurrentRecord = { origin: null, timestampMs: 0, headers: NO_HEADERS }
  readonly changelog: ChangelogRecord[] = []
  readonly dropped: string[] = []
  readonly cache: RecordCache | null
  storage: TaskStorage

  constructor(cache: RecordCache | null = null, storage: TaskStorage = memoryStorage()) {
    this.cache = cache
    this.storage = storage
  }

  open<S>(builder: StoreBuilder<S>): OpenStore<S> {
    return builder.open({
      changelogTopic: `${builder.name}-changelog`,
      storage: this.storage,
      cache: this.cache,
      current: this.current,
      log: (key, value, timestampMs, headers = NO_HEADERS) =>
        void this.changelog.push({ key, value, timestampMs: timestampMs ?? -1, headers }),
      checkWritable: () => {},
      dropRecord: (reason) => void this.dropped.push(reason),
    })
  }

  /** Each changelog record as `key value timestamp`, with the bytes in hex. */
  logged(): string[] {
    return this.changelog.map(
      ({ key, value, timestampMs }) =>
        `${key?.toString('hex')} ${value?.toString('hex') ?? 'null'} ${timestampMs}`,
    )
  }
}
