import { AsyncLocalStorage } from 'node:async_hooks'
import realFs from 'node:fs'
import { join } from 'node:path'
import { pipeline } from 'node:stream/promises'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { SIM_EPOCH_MS } from '../../../../../src/sim/sim-clock.ts'
import { FileBench, snapshot } from './file-bench.ts'

async function useAsyncApi(fs: typeof realFs, root: string): Promise<unknown[]> {
  const seen: unknown[] = []
  const path = join(root, 'a')

  const handle = await fs.promises.open(path, 'w+')
  seen.push(
    await handle.write('one\n'),
    await handle.writev([Buffer.from('two'), Buffer.from('\n')]),
  )
  await handle.appendFile('three')
  await handle.sync()
  seen.push(await handle.read({ buffer: Buffer.alloc(3), position: 4 }))
  seen.push(await handle.readv([Buffer.alloc(2), Buffer.alloc(2)], 1))
  seen.push((await handle.stat({ bigint: true })).size)
  for await (const line of handle.readLines({ start: 0 })) seen.push(line)
  await handle.close()
  seen.push(await handle.stat().catch(String))

  await pipeline(fs.createReadStream(path, { highWaterMark: 2 }), fs.createWriteStream(`${path}2`))
  await fs.promises.writeFile(`${path}3`, fs.createReadStream(path, { start: 1, end: 5 }))
  const fd = await promisify(fs.open)(path, 'r')
  seen.push(await promisify(fs.read)(fd, Buffer.alloc(2), 0, 2, null))
  seen.push(await promisify(fs.readFile)(fd, 'hex'), await promisify(fs.close)(fd))

  await fs.promises.cp(path, join(root, 'b/c/d'))
  await fs.promises.cp(join(root, 'b'), join(root, 'e'), { recursive: true })
  for await (const entry of await fs.promises.opendir(join(root, 'e'))) {
    seen.push(entry.name, entry.parentPath, entry.isDirectory())
  }
  seen.push((await fs.promises.readdir(root, { recursive: true })).sort())
  seen.push(await fs.promises.readFile(`${path}4`).catch(String))
  seen.push(await fs.promises.rm(`${path}4`, { force: true }))
  seen.push(await fs.promises.writeFile(path, '', { signal: AbortSignal.abort() }).catch(String))
  return [seen, snapshot(fs, root)]
}

it('matches Node in its callbacks, promises, file handles and streams', async () => {
  using bench = new FileBench()
  const simulated = await bench.finish(useAsyncApi(bench.start().fs, bench.directory))

  expect(realFs.readdirSync(bench.directory)).toEqual([])
  expect(bench.handles.size).toBe(0)
  expect(simulated).toEqual(await useAsyncApi(realFs, bench.directory))
})

it('leaves an empty file after a crash between the truncation and the write', () => {
  using bench = new FileBench()
  realFs.writeFileSync(bench.path('state'), 'old')
  bench.faults.set('write to state', 'kill')

  expect(() => bench.start().fs.writeFileSync('state', 'new')).toThrow('killed')
  expect(bench.start().fs.readFileSync('state', 'utf8')).toBe('')
  expect(bench.summaries).toEqual(['truncate state', 'write to state'])
})

it('fails a change with EIO without applying it', () => {
  using bench = new FileBench()
  const { fs } = bench.start()
  fs.writeFileSync('a', 'x')
  const { version } = bench.files
  bench.faults.set('rename a to b', 'error')

  expect(() => fs.renameSync('a', 'b')).toThrow("EIO: i/o error, rename 'a' -> 'b'")
  expect(fs.readdirSync('.')).toEqual(['a'])
  expect(bench.files.version).toBe(version)
})

it('applies an asynchronous write later, with a handle and in the context of its caller', () => {
  using bench = new FileBench()
  const storage = new AsyncLocalStorage<string>()
  const calls: unknown[] = []
  const { fs } = bench.start()

  storage.run('caller', () =>
    fs.appendFile('a', 'x', (error) => calls.push(error, storage.getStore())),
  )
  expect([bench.summaries, bench.handles.size]).toEqual([[], 1])

  bench.world.runFor(10)
  expect([bench.summaries, bench.handles.size]).toEqual([['create a', 'append to a'], 0])
  expect(calls).toEqual([null, 'caller'])
})

it('prints writes to standard output and standard error, which are not effects', () => {
  using bench = new FileBench()
  const { fs } = bench.start()
  fs.writeSync(1, 'out ')
  fs.writeFileSync(2, 'err')

  expect([bench.output, bench.effects]).toEqual(['out err', []])
})

it.skipIf(process.platform === 'win32')('takes names, bytes and times from the simulation', () => {
  function observe(seed: number): unknown {
    using bench = new FileBench(seed)
    bench.world.runFor(5000)
    const { fs } = bench.start()
    const directory = fs.mkdtempSync('job-')
    const fd = fs.openSync('/dev/urandom', 'r')
    const bytes = Buffer.alloc(8)
    fs.readSync(fd, bytes)

    expect(fs.statSync(directory).mtime).toEqual(new Date(SIM_EPOCH_MS + 5000))
    return [directory, fd, bytes, fs.statSync('.')]
  }

  expect(observe(1)).toEqual(observe(1))
  expect(observe(1)).not.toEqual(observe(2))
})

it('ends the run when an unsupported function is called', () => {
  using bench = new FileBench()
  const { fs } = bench.start()

  expect(() => fs.watch('.')).toThrow('needs fs.watch')
  expect(() => fs.promises.watch('.')).toThrow('needs fs.promises.watch')
})

it('mirrors changed, unchanged, linked and deleted entries', () => {
  using bench = new FileBench()
  realFs.mkdirSync(bench.path('out'))
  for (const name of ['kept', 'deleted', 'out/log']) realFs.writeFileSync(bench.path(name), 'old')
  const { fs } = bench.start()
  fs.symlinkSync(bench.path('out/log'), 'latest')
  fs.appendFileSync('latest', ' new')
  fs.unlinkSync('deleted')

  const mirror = bench.files.mirror(bench.directory)
  const read = (name: string): string => realFs.readFileSync(join(mirror, name), 'utf8')
  expect(realFs.readdirSync(mirror)).toEqual(['kept', 'latest', 'out'])
  expect(['kept', 'latest', 'out/log'].map(read)).toEqual(['old', 'old new', 'old new'])

  bench.files.dispose()
  expect(realFs.existsSync(mirror)).toBe(false)
})
