import realFs from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { pathToFileURL } from 'node:url'
import { expect, it } from 'vitest'
import { FileBench, snapshot } from './file-bench.ts'

const open = (bench: FileBench, path: string | URL = 'app.db'): DatabaseSync =>
  new (bench.start().sqlite.DatabaseSync)(path, { timeout: 600_000 })
const rows = (bench: FileBench): unknown =>
  bench.files.query(bench.path('app.db'), 'SELECT * FROM t')?.rows

it('copies an existing database with its WAL, also for a URI', () => {
  using bench = new FileBench()
  using real = new DatabaseSync(bench.path('app.db'))
  real.exec('PRAGMA journal_mode = WAL; CREATE TABLE t (a); INSERT INTO t VALUES (1)')
  const before = snapshot(realFs, bench.directory, true)

  open(bench, 'file:app.db?mode=rw').exec('INSERT INTO t VALUES (2)')
  open(bench, pathToFileURL(bench.path('app.db'))).exec('INSERT INTO t VALUES (3)')

  expect(() => open(bench, 'file:app.db?mode=ro').exec('DELETE FROM t')).toThrow('readonly')
  expect(rows(bench)).toEqual([[1n], [2n], [3n]])
  expect(snapshot(realFs, bench.directory, true)).toEqual(before)
})

it('reports each statement on a file as an effect', () => {
  using bench = new FileBench()
  const trigger = "CREATE TRIGGER g AFTER INSERT ON t BEGIN SELECT 'é;'; END"
  open(bench, ':memory:').exec('CREATE TABLE t (a)')
  const database = open(bench)
  database.exec(`-- schema;\nCREATE TABLE\n t (a);; ${trigger}; /* end */`)
  const { version } = bench.files
  database.prepare('INSERT INTO t VALUES (:id)').run({ id: 'order-7' })

  expect([...database.prepare('SELECT a FROM t').iterate()]).toEqual([{ a: 'order-7' }])
  expect(bench.files.version).toBe(version + 1)
  expect(bench.effects).toMatchObject([
    { summary: 'CREATE TABLE t (a)', isWrite: true },
    { summary: trigger },
    { summary: 'INSERT INTO t VALUES (:id)', data: 'order-7' },
    { summary: 'SELECT a FROM t', isWrite: false },
  ])
})

it.each(['journal_mode = DELETE', 'journal_mode = WAL', 'journal_mode = MEMORY'])(
  'hides an open transaction and rolls it back at an exit, with %s',
  (pragma) => {
    using bench = new FileBench()
    const holder = open(bench)
    holder.exec(`PRAGMA ${pragma}; PRAGMA cache_size = 1; CREATE TABLE t (a); INSERT INTO t VALUES (1);
      BEGIN EXCLUSIVE; DELETE FROM t; INSERT INTO t VALUES (zeroblob(200000))`)

    const other = open(bench)
    other.exec('PRAGMA busy_timeout = 600000')
    expect(() => other.exec('INSERT INTO t VALUES (2)')).toThrow('database is locked')
    expect(rows(bench)).toEqual([[1n]])
    using mirrored = new DatabaseSync(join(bench.files.mirror(bench.directory), 'app.db'))
    expect(mirrored.prepare('SELECT a FROM t').all()).toEqual([{ a: 1 }])

    bench.faults.set('COMMIT', 'kill')
    expect(() => holder.exec('COMMIT')).toThrow('killed')
    other.exec('INSERT INTO t VALUES (2)')
    expect(rows(bench)).toEqual([[1n], [2n]])
    expect(other.prepare('PRAGMA synchronous').get()).toEqual({ synchronous: 0 })
  },
)

it('releases its lock after a crash inside a user-defined function', () => {
  using bench = new FileBench()
  const { fs, sqlite } = bench.start()
  const database = new sqlite.DatabaseSync('app.db')
  database.function('audit', () => fs.openSync('log', 'a'))
  bench.faults.set('create log', 'kill')

  expect(() => database.exec('CREATE TABLE t (a); BEGIN; INSERT INTO t VALUES (audit())')).toThrow(
    'killed',
  )
  open(bench).exec('INSERT INTO t VALUES (2)')
  expect(rows(bench)).toEqual([[2n]])
})

it('rolls back a transaction whose commit fails', () => {
  using bench = new FileBench()
  const database = open(bench)
  bench.faults.set('COMMIT', 'error')

  expect(() =>
    database.exec('CREATE TABLE t (a); BEGIN; INSERT INTO t VALUES (1); COMMIT'),
  ).toThrow(
    expect.objectContaining({ code: 'ERR_SQLITE_ERROR', errcode: 778, message: 'disk I/O error' }),
  )
  expect([database.isTransaction, rows(bench)]).toEqual([false, []])
})

it('uses virtual time and the seed, also in column defaults', () => {
  function insert(seed: number): unknown {
    using bench = new FileBench(seed)
    const database = open(bench)
    database.exec(`CREATE TABLE t (a DEFAULT CURRENT_TIMESTAMP, b DEFAULT (unixepoch()),
      c DEFAULT (random()), d DEFAULT (randomblob(4))); CREATE INDEX i ON t (date(a))`)
    const now = database.prepare(
      "SELECT strftime('%f', 'NOW', '+1 second') a, unixepoch('subsec') b",
    )
    expect(now.get()).toEqual({ a: '21.000', b: 1_700_000_000 })

    bench.world.runFor(1250)
    database.exec('INSERT INTO t DEFAULT VALUES')
    expect(now.get()).toEqual({ a: '22.250', b: 1_700_000_001.25 })
    return rows(bench)
  }

  expect(insert(1)).toEqual([
    ['2023-11-14 22:13:21', 1_700_000_001n, expect.any(BigInt), expect.any(Uint8Array)],
  ])
  expect(insert(1)).toEqual(insert(1))
  expect(insert(1)).not.toEqual(insert(2))
})

it('ends the run before SQLite opens another file', () => {
  using bench = new FileBench()
  const database = open(bench)
  const path = bench.path('other.db')

  expect(() => database.exec(`SELECT 1; /* c */ attach '${path}' AS o; SELECT 2`)).toThrow('needs')
  expect(() => database.prepare('VACUUM "main" INTO ?')).toThrow('needs')
  expect(() => database.loadExtension(path)).toThrow('needs DatabaseSync.loadExtension')
  expect(() => bench.start().sqlite.backup(database, path)).toThrow('needs sqlite.backup')
  expect(() => open(bench, 'file::memory:?cache=shared')).toThrow('needs')
  expect(realFs.readdirSync(bench.directory)).toEqual([])
})

it('distinguishes a missing file, a missing table and a missing directory', () => {
  using bench = new FileBench()
  expect(bench.files.query(bench.path('app.db'), 'SELECT 1')).toBeNull()

  open(bench)
  expect(() => rows(bench)).toThrow('no such table: t')
  expect(() => open(bench, 'missing/app.db')).toThrow('unable to open database file')
})
