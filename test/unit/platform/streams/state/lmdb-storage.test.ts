import { existsSync, readFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { LmdbFile } from '../../../../../platform/streams/state/lmdb-file.ts'
import { MANIFEST_KEY } from '../../../../../platform/streams/state/lmdb-manifest.ts'
import {
  openTaskStorage,
  readCheckpoint,
} from '../../../../../platform/streams/state/lmdb-storage.ts'
import { Stores } from '../../../../../platform/streams/state/stores.ts'
import { stateDirectory, StoreHarness } from '../../../../support/streams/store-harness.ts'

const STORE = Stores.keyValue('store')
const OFFSETS = new Map([['changelog', 7]])
/** Five of these overflow the write buffer. */
const LARGE = 'x'.repeat(1024 * 1024)

function openTask(directory: string, discardUncheckpointed = false): StoreHarness {
  const storage = openTaskStorage(directory, { discardUncheckpointed })
  onTestFinished(() => storage.close())
  return new StoreHarness(null, storage)
}

/** Leaves the key `a` checkpointed, and returns the path of the file. */
function writeState(directory: string, uncheckpointedValues: readonly string[] = []): string {
  const task = openTask(directory)
  const { api } = task.open(STORE)
  api.put('a', '1')
  task.storage.checkpoint(OFFSETS)
  for (const [index, value] of uncheckpointedValues.entries()) api.put(`b${index}`, value)
  task.storage.close()
  return join(directory, 'state.mdb')
}

function stateOf(task: StoreHarness): unknown {
  return [[...task.storage.checkpointed], [...task.open(STORE).api.all()].map(({ key }) => key)]
}

it('creates nothing for a task without persistent stores', () => {
  const directory = join(stateDirectory(), 'task')
  const task = openTask(directory)
  task.open(Stores.keyValue('store', { storeType: 'inMemory' })).api.put('a', '1')
  task.storage.checkpoint(OFFSETS)
  expect(readCheckpoint(directory).size).toBe(0)
  expect(existsSync(directory)).toBe(false)
})

it('keeps the checkpoint if later writes never left the buffer', () => {
  const directory = stateDirectory()
  writeState(directory, ['2'])
  expect(readCheckpoint(directory)).toEqual(OFFSETS)
  expect(stateOf(openTask(directory, true))).toEqual([[...OFFSETS], ['a']])
})

it('wipes writes that reached the file after the checkpoint only under exactly-once', () => {
  const directory = stateDirectory()
  writeState(directory, [LARGE, LARGE, LARGE, LARGE, LARGE])
  const atLeastOnce = openTask(directory)
  expect(stateOf(atLeastOnce)).toEqual([[...OFFSETS], ['a', 'b0', 'b1', 'b2', 'b3']])
  expect(atLeastOnce.open(STORE).api.get('b3') === LARGE).toBe(true)
  atLeastOnce.storage.close()
  expect(stateOf(openTask(directory, true))).toEqual([[], []])
})

it('checkpoints more writes than fit in one transaction', () => {
  const directory = stateDirectory()
  const task = openTask(directory)
  const { api } = task.open(STORE)
  const keys = Array.from({ length: 10_000 }, (_, index) => String(index)).sort()
  for (const key of keys) api.put(key, 'value')
  task.storage.checkpoint(OFFSETS)
  task.storage.close()
  expect(stateOf(openTask(directory, true))).toEqual([[...OFFSETS], keys])
})

it.each<[string, (path: string) => void]>([
  ['garbage', (path) => writeFileSync(path, 'not a database'.repeat(1000))],
  ['truncated', (path) => truncateSync(path, 9000)],
  ['empty', (path) => truncateSync(path, 0)],
  ['overwritten', (path) => writeFileSync(path, readFileSync(path).fill(0xab, 8192))],
  [
    'of another format version',
    (path) => {
      const file = new LmdbFile(path)
      const value = `\x02${file.get(MANIFEST_KEY)?.slice(1)}`
      file.commit({ writes: [{ key: MANIFEST_KEY, value }], deletedRanges: [] })
      file.close()
    },
  ],
])('wipes a file that is %s', (_, corrupt) => {
  const directory = stateDirectory()
  corrupt(writeState(directory))
  expect(readCheckpoint(directory).size).toBe(0)
  expect(stateOf(openTask(directory))).toEqual([[], []])
})

it('rejects a store whose type has changed, a closed store and an unusable directory', () => {
  const directory = stateDirectory()
  const path = writeState(directory)
  const task = openTask(directory)
  expect(() => task.open(Stores.timestampedKeyValue('store'))).toThrow(
    /is a timestamped keyValue store, but .* holds a keyValue store.*cleanUp/,
  )
  const { api } = task.open(STORE)
  task.storage.close()
  expect(() => api.get('a')).toThrow(/are closed/)
  expect(() => api.put('a', '2')).toThrow(/are closed/)
  expect(() => openTask(join(path, 'task')).open(STORE)).toThrow(/Cannot open the state file/)
})

it('keeps stores apart, whichever order they are opened in', () => {
  const directory = stateDirectory()
  writeState(directory)
  const task = openTask(directory)
  const other = task.open(Stores.keyValue('other')).api
  other.put('', 'empty key')
  task.storage.checkpoint(OFFSETS)
  expect([...other.all({ reverse: true })]).toEqual([{ key: '', value: 'empty key' }])
  expect(stateOf(task)).toEqual([[...OFFSETS], ['a']])
})

it('scans every key once while the scan deletes keys and checkpoints', () => {
  const task = openTask(stateDirectory())
  const { api } = task.open(STORE)
  const keys = Array.from({ length: 3000 }, (_, index) => String(index).padStart(4, '0'))
  for (const key of keys) api.put(key, 'v')
  const seen = []
  for (const { key } of api.all()) {
    seen.push(key)
    if (key !== '2999') api.delete(key)
    if (key === '0100') task.storage.checkpoint(OFFSETS)
  }
  expect(seen.join()).toBe(keys.join())
  expect([...api.all()]).toEqual([{ key: '2999', value: 'v' }])
})

it('deletes expired segments from the file, and survives a change of retention', () => {
  const directory = stateDirectory()
  const task = openTask(directory)
  const { api } = task.open(Stores.window('w', { retentionMs: 1000, windowSizeMs: 10 }))
  for (let index = 0; index < 5000; index += 1) api.put(`key-${index}`, 'old', index)
  task.storage.checkpoint(OFFSETS)
  api.put('k', 'new', 500_000)
  task.storage.checkpoint(OFFSETS)
  task.storage.close()

  const reopened = openTask(directory)
  const longer = reopened.open(Stores.window('w', { retentionMs: 1e9, windowSizeMs: 10 })).api
  expect([...longer.all()].map(({ value }) => value)).toEqual(['new'])
  expect(reopened.storage.openStore('w', 'window').count()).toBe(1)
})
