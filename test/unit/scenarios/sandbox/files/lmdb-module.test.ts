import fs from 'node:fs'
import { describe, expect, it } from 'vitest'
import { FileBench, snapshot } from './file-bench.ts'

/** The addon is loaded late, because the test of locks also runs where LMDB cannot. */
async function startWithLmdb(bench: FileBench) {
  const lmdb = await import('lmdb')
  const service = bench.start()
  return { ...service, open: service.adapt('lmdb', lmdb).open }
}

function startWithLocks(bench: FileBench) {
  const service = bench.start()
  const locks = service.adapt('fs-native-extensions', { tryLock: (_fd: number) => false })
  return { ...service, ...locks }
}

describe('lmdb in a simulated process', () => {
  it('keeps commits across a crash, and leaves the real file unchanged', async () => {
    using bench = new FileBench()
    const lmdb = await import('lmdb')
    const real = lmdb.open({ path: bench.path('state.mdb') })
    real.putSync('real', 1)
    await real.close()
    const before = snapshot(fs, bench.directory, true)

    const first = await startWithLmdb(bench)
    const store = first.open({ path: 'state.mdb' })
    store.transactionSync(() => ['a', 'b'].forEach((key) => store.putSync(key, 2)))
    expect(bench.summaries).toEqual(['commit to state.mdb'])

    bench.faults.set('commit to state.mdb', 'error')
    expect(() => store.putSync('failed', 3)).toThrow('EIO')
    bench.faults.set('commit to state.mdb', 'kill')
    expect(() => store.putSync('lost', 4)).toThrow('killed')

    const second = await startWithLmdb(bench)
    expect([...second.open({ path: 'state.mdb' }).getKeys()]).toEqual(['a', 'b', 'real'])
    second.kill()
    expect(snapshot(fs, bench.directory, true)).toEqual(before)
  })

  it('aborts the transaction of a process that ends in it', async () => {
    using bench = new FileBench()
    const first = await startWithLmdb(bench)
    const store = first.open({ path: 'state.mdb' })
    expect(() =>
      store.transactionSync(() => {
        store.putSync('a', 1)
        first.kill()
      }),
    ).toThrow('ended')

    const second = await startWithLmdb(bench)
    expect(second.open({ path: 'state.mdb' }).get('a')).toBeUndefined()
    second.kill()
  })

  it('stops at the features that it cannot simulate', async () => {
    using bench = new FileBench()
    const { open, kill } = await startWithLmdb(bench)
    expect(() => open({ path: 'state' })).toThrow('needs an LMDB database that is a directory')
    expect(() => open({ path: 'state.mdb' }).put('a', 1)).toThrow("lmdb's put")
    kill()
  })
})

it('holds a file lock until its descriptor is closed or its process ends', () => {
  using bench = new FileBench()
  const [first, second] = [startWithLocks(bench), startWithLocks(bench)]
  const firstFd = first.fs.openSync('lock', 'a+')
  const secondFd = second.fs.openSync('lock', 'a+')
  expect([first.tryLock(firstFd), second.tryLock(secondFd)]).toEqual([true, false])

  first.fs.closeSync(firstFd)
  const reopened = first.fs.openSync('lock', 'a+')
  expect([second.tryLock(secondFd), first.tryLock(reopened)]).toEqual([true, false])

  second.kill()
  expect(first.tryLock(reopened)).toBe(true)
})
