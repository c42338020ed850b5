import { copyFileSync, existsSync } from 'node:fs'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { isNotCreatedYet } from '../../../../../scenarios/chaos/external/sink.ts'
import { loadSqlite } from '../../../../../connectors/jdbc/dialects/sqlite-dialect.ts'
import { findFreePort } from '../../../../../src/real/free-port.ts'
import { nextTurn } from '../../../../../src/real/system-timers.ts'
import { openTestSink, temporaryFile } from './hook-context.ts'

const SELECT = 'SELECT id FROM t'

function createDatabase(path = temporaryFile('shop.db')) {
  const writer = new (loadSqlite().DatabaseSync)(path)
  onTestFinished(() => writer.close())
  writer.exec('PRAGMA synchronous = OFF; CREATE TABLE t (id); INSERT INTO t VALUES (1)')
  return { path, writer, database: `sqlite:${path}` }
}

describe('the SQL sink', () => {
  it('tells a missing file or table from other errors, and creates nothing', async () => {
    const path = temporaryFile('shop.db')
    const sink = await openTestSink({ sql: 'SELECT id FROM late', database: `jdbc:sqlite:${path}` })
    await expect(sink.read()).rejects.toSatisfy(isNotCreatedYet)
    expect(existsSync(path)).toBe(false)
    const { writer } = createDatabase(path)
    await expect(sink.read()).rejects.toSatisfy(isNotCreatedYet)
    writer.exec('CREATE TABLE late (other)')
    await expect(sink.read()).rejects.not.toSatisfy(isNotCreatedYet)
  })

  it.each(['DELETE', 'WAL'])('sees current rows in the journal mode %s', async (mode) => {
    const { writer, database } = createDatabase()
    writer.exec(`PRAGMA journal_mode = ${mode}`)
    const sink = await openTestSink({ sql: "SELECT id, id AS n, x'ff' AS b FROM t;", database })
    expect(await sink.read()).toHaveLength(1)
    writer.exec('UPDATE t SET id = 9007199254740993')
    expect(await sink.read()).toEqual([
      { id: '9007199254740993', value: '{"n":9007199254740993,"b":"0xff"}' },
    ])
  })

  it('ends a query that never returns a row at the timeout, and when it is closed', async () => {
    const { writer, database } = createDatabase()
    const sql = `WITH RECURSIVE n AS (${SELECT} UNION ALL SELECT id FROM n) SELECT max(id) FROM n`
    const lock = () => writer.exec('BEGIN EXCLUSIVE; COMMIT')
    const impatient = await openTestSink({ sql, database }, { timeoutMs: 1000 })
    await expect(impatient.read()).rejects.toThrow('did not finish within 1')
    await vi.waitFor(lock, 30_000)

    const patient = await openTestSink({ sql, database }, { timeoutMs: 600_000 })
    const reading = patient.read().catch(String)
    await vi.waitFor(() => expect(lock).toThrow('locked'), 30_000)
    await patient.close()
    expect(await reading).toContain('was closed')
    await vi.waitFor(lock, 30_000)
  })

  it('retries while the database is locked', async () => {
    const { writer, database } = createDatabase()
    const patient = await openTestSink({ sql: SELECT, database })
    const impatient = await openTestSink({ sql: SELECT, database }, { timeoutMs: 30 })
    writer.exec('BEGIN EXCLUSIVE')
    await expect(impatient.read()).rejects.toThrow('shop.db was still locked after 30 ms')
    const reading = patient.read()
    await nextTurn()
    writer.exec('COMMIT')
    expect(await reading).toEqual([{ id: '1', value: null }])
  })

  it('reads the committed rows of an application that was killed in a transaction', async () => {
    const { writer, path } = createDatabase()
    writer.exec('PRAGMA cache_size = 1; BEGIN; INSERT INTO t VALUES (zeroblob(200000))')
    for (const suffix of ['', '-journal']) copyFileSync(path + suffix, `${path}2${suffix}`)
    const sink = await openTestSink({ sql: SELECT, database: `sqlite:${path}2` })
    expect(await sink.read()).toEqual([{ id: '1', value: null }])
  })

  it.each([
    ['DELETE FROM t RETURNING id', 'the SQL sink failed: attempt to write a readonly database'],
    ['DELETE FROM t', 'expected a query whose first column is the ID'],
    ['SELECT NULL', 'the SQL sink, row 1: the ID is NULL'],
    ['SELECT 1, 2 AS a, 3 AS a', 'two columns are named "a"'],
    [
      "WITH r(n) AS (SELECT 1 UNION ALL SELECT n FROM r) SELECT n, printf('%900000s', '') FROM r",
      'the total exceeds the limit of 64 MiB',
    ],
  ])('rejects %s', async (sql, message) => {
    const sink = await openTestSink({ sql, database: createDatabase().database })
    await expect(sink.read()).rejects.toThrow(message)
  })

  it.each([
    ['redis://app:hunter2@127.0.0.1', 'must start with sqlite:'],
    ['postgres://app:hunter2%@127.0.0.1:PORT/shop', 'The URL has an invalid escape sequence'],
    ['postgres://app:hunter2@x@127.0.0.1:PORT/shop', 'Cannot connect to PostgreSQL at 127.0.0.1:'],
    ['mysql://app:hunter2@127.0.0.1:PORT/shop', 'Cannot connect to MySQL at 127.0.0.1:'],
  ])('does not show the password of %s', async (url, message) => {
    const database = url.replace('PORT', String(await findFreePort()))
    const reading = openTestSink({ sql: SELECT, database }).then((sink) => sink.read())
    await expect(reading).rejects.toThrow(message)
    await expect(reading).rejects.not.toThrow('hunter2')
  })
})
