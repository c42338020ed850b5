import { execFileSync, spawn } from 'node:child_process'
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { LmdbStore } from '../../../../src/real/lmdb-store.ts'
import { skipWithout } from '../../../support/platform.ts'

const STORE_MODULE = new URL('../../../../src/real/lmdb-store.ts', import.meta.url)

let directory = ''

beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'kafkette-'))
})

afterEach(() => {
  rmSync(directory, { recursive: true, force: true })
})

async function filledStore(): Promise<string> {
  const path = join(directory, 'store.mdb')
  const store = LmdbStore.open(path)
  for (let index = 0; index < 500; index += 1) store.put(`key/${index}`, index)
  store.put('large', Buffer.alloc(10_000))
  await store.closed()
  return path
}

describe('a store in LMDB', () => {
  it('keeps synced and unsynced values when it is reopened', async () => {
    const path = join(directory, 'node', 'store')
    const first = LmdbStore.open(path)
    for (let index = 0; index < 500; index += 1) first.put(`key/${index}`, { index })
    first.put('bytes', Buffer.from('abc'))
    first.delete('key/7')
    first.close()
    await first.closed()
    const second = LmdbStore.open(path)
    expect(second.keys('key/')).toHaveLength(499)
    expect(second.get('key/499')).toEqual({ index: 499 })
    expect(second.get('key/7')).toBeUndefined()
    expect(second.get('bytes')).toEqual(Buffer.from('abc'))
    await second.closed()
  })

  it('keeps synced values after a SIGKILL', async () => {
    const path = join(directory, 'store')
    const script = `
      import { LmdbStore } from ${JSON.stringify(STORE_MODULE)}
      const store = LmdbStore.open(${JSON.stringify(path)})
      store.put('vote', { term: 3, votedFor: 2 })
      store.sync(() => process.stdout.write('synced'))
      setInterval(() => {}, 1000)
    `
    const child = spawn(process.execPath, ['--input-type=module-typescript', '-e', script])
    const output = await new Promise<string>((resolve) => {
      child.stdout.once('data', (bytes: Buffer) => resolve(bytes.toString()))
      child.once('exit', () => resolve('exited'))
    })
    expect(output).toBe('synced')
    child.kill('SIGKILL')
    await new Promise((resolve) => child.once('exit', resolve))
    const store = LmdbStore.open(path)
    expect(store.get('vote')).toEqual({ term: 3, votedFor: 2 })
    await store.closed()
  })

  it('rejects changes once it is closed, but still completes a sync', async () => {
    const store = LmdbStore.open(join(directory, 'store'))
    store.put('a', 1)
    const synced = new Promise((resolve) => store.sync(resolve))
    store.close()
    expect(() => store.put('a', 2)).toThrow('closed store')
    expect(() => store.delete('a')).toThrow('closed store')
    expect(store.get('a')).toBe(1)
    expect(await synced).toBeNull()
    await Promise.all([store.closed(), store.closed()])
  })

  it('commits while the global timers are faked', async () => {
    const store = LmdbStore.open(join(directory, 'store'))
    vi.useFakeTimers()
    try {
      for (const value of [1, 2, 3]) {
        store.put('a', value)
        expect(await new Promise((resolve) => store.sync(resolve))).toBeNull()
      }
      await store.closed()
    } finally {
      vi.useRealTimers()
    }
  })

  // With a large file, the space appears to be reserved and the write fails inside LMDB.
  it.each([
    [0, 'EFBIG'],
    [4_000_000, 'the commit failed'],
  ])('survives a failed commit (%i spare bytes)', async (spareBytes, reason) => {
    skipWithout('POSIX tools')

    const path = await filledStore()
    writeFileSync(path, Buffer.alloc(spareBytes), { flag: 'a' })
    const script = `
      import { LmdbStore } from ${JSON.stringify(STORE_MODULE)}
      const store = LmdbStore.open(${JSON.stringify(path)})
      for (const value of [Buffer.alloc(500_000), 1]) {
        store.put('lost', value)
        console.log((await new Promise((resolve) => store.sync(resolve))).message)
      }
      await store.closed()
    `
    const node = [process.execPath, '--input-type=module', '-e', script]
    const output = execFileSync('sh', ['-c', 'ulimit -f 400; exec "$@"', 'sh', ...node], {
      encoding: 'utf8',
      stdio: 'pipe',
    })
    const failure: unknown = expect.stringContaining(`cannot write to the store ${path}: ${reason}`)
    expect(output.trim().split('\n')).toEqual([failure, failure])
    const store = LmdbStore.open(path)
    expect(store.keys('')).toHaveLength(501)
    await store.closed()
  })

  it.each<[string, (file: Buffer) => Buffer]>([
    ['zeroed', (file) => file.fill(0)],
    ['truncated to its header', (file) => file.subarray(0, 8192)],
    ['truncated within its header', (file) => file.subarray(0, 10)],
    ['zeroed after its header', (file) => file.fill(0, 8192)],
    ['overwritten within a page', (file) => file.fill(0xff, 8192 + 24, 8192 + 64)],
  ])('rejects a file that was %s, and leaves it unchanged', async (_name, corrupt) => {
    const path = await filledStore()
    const corrupted = corrupt(readFileSync(path))
    writeFileSync(path, corrupted)
    expect(() => LmdbStore.open(path)).toThrow(`${path} cannot be opened: the file is corrupt`)
    expect(readFileSync(path).equals(corrupted)).toBe(true)
  })

  it('reopens a file whose pages have been freed and reused', async () => {
    const path = await filledStore()
    for (let round = 0; round < 10; round += 1) {
      const store = LmdbStore.open(path)
      expect(store.keys('key/')).toHaveLength(500 - 50 * round)
      for (const key of store.keys('key/').slice(0, 50)) store.delete(key)
      store.put('large', Buffer.alloc(5000 * round))
      await store.closed()
    }
  })

  it('reports a lock file that cannot be opened', () => {
    mkdirSync(join(directory, 'store-lock'))
    expect(() => LmdbStore.open(join(directory, 'store'))).toThrow(/EISDIR.*store-lock/)
  })

  it('says which store cannot be opened', () => {
    const path = join(directory, 'file')
    writeFileSync(path, 'not a directory')
    expect(() => LmdbStore.open(join(path, 'store'))).toThrow(`the store ${path}`)
  })
})
