import { writeFileSync } from 'node:fs'
import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { startPostgres } from '../../../fixture/launch/servers/database-servers.ts'
import type { ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import { WorkerPair, type ConnectorPair } from '../support/java-debezium.ts'
import { differencesBetween, valueAt } from '../support/record-differences.ts'
import { compareSignalsWithJava } from '../support/signal-comparison.ts'
import { createPostgres } from '../support/signal-database.ts'
import {
  createDefaultsTable,
  createTypesTable,
  insertSample,
  TYPE_SETUP,
} from './column-samples.ts'
import { Database, WAIT } from './database.ts'
import { compareStrictMode } from './strict-cases.ts'

type Settings = Record<string, string>

let server: ExternalServer
let workers: WorkerPair

beforeAll(async () => {
  ;[server, workers] = await Promise.all([startPostgres(), WorkerPair.start()])
})
afterAll(async () => {
  await Promise.all([workers.stop(), server.stop()])
})

/** Starts both connectors, runs `changes` once they stream, and compares each table's records. */
async function expectSameCapture(
  name: string,
  setup: string,
  settings: Settings,
  changes: string[],
  counts: Record<string, number>,
) {
  const database = await Database.create(
    server,
    name,
    `${setup}; CREATE PUBLICATION dbz_publication FOR ALL TABLES`,
  )
  await using pair = await workers.run(name, (side) => ({
    ...database.settings,
    'slot.name': `${name}_${side}`,
    ...settings,
  }))
  await vi.waitUntil(async () => {
    expect(await workers.onBoth((side) => side.traceOf(name))).toEqual({})
    return (await database.streams()) === 2
  }, WAIT)
  await database.run(...changes)
  for (const [topic, count] of Object.entries(counts))
    await expectSame(pair, `${name}.${topic}`, count)
}

async function expectSame(pair: ConnectorPair, topic: string, count: number) {
  const { java, ours } = await pair.read(topic, count)
  // Each side takes its snapshot in its own transaction, at its own position.
  const isSnapshot = (index: number) => valueAt(java[index], 'value.payload.op') === 'r'
  const differences = java.flatMap((record, index) => {
    const masks = isSnapshot(index) ? [/^value\.payload\.source\.(?:lsn|txId|sequence)$/] : []
    return differencesBetween([record], ours.slice(index, index + 1), masks).map(
      (line) => `${index}: ${line}`,
    )
  })
  expect.soft(differences, topic).toEqual([])
}

const TYPE_MODES: Record<string, Settings> = {
  defaults: {},
  connect: {
    'decimal.handling.mode': 'double',
    'time.precision.mode': 'connect',
    'binary.handling.mode': 'base64',
    'hstore.handling.mode': 'map',
  },
  strings: {
    'decimal.handling.mode': 'string',
    'time.precision.mode': 'isostring',
    'binary.handling.mode': 'hex',
    'interval.handling.mode': 'string',
  },
  micros: {
    'time.precision.mode': 'adaptive_time_microseconds',
    'binary.handling.mode': 'base64-url-safe',
    // For an unconstrained numeric, Java's snapshot and stream report different sizes.
    'column.propagate.source.type': 'public.nullable.(?!c_numeric$).*',
  },
  nanos: { 'time.precision.mode': 'nanoseconds', 'include.unknown.datatypes': 'true' },
}

describe('the records equal those of Java Debezium', () => {
  test('column types in each handling mode', async () => {
    const fill = (
      id: number,
    ) => `${insertSample('nullable', id, 'ordinary')} ${insertSample('nullable', id + 1, 'extreme')}
      INSERT INTO nullable VALUES (${id + 2}); ${insertSample('required', id, 'ordinary')} INSERT INTO defaults DEFAULT VALUES`
    const setup = `${TYPE_SETUP} ${createTypesTable('nullable')} ${createTypesTable('required', 'NOT NULL')}
      ${createDefaultsTable('defaults')} ${fill(1)}`
    const changes = [fill(11), 'DELETE FROM required WHERE id = 1']
    const counts = { 'public.nullable': 6, 'public.required': 4, 'public.defaults': 2 }
    await Promise.all(
      Object.entries(TYPE_MODES).map(([name, settings]) =>
        expectSameCapture(name, setup, settings, changes, counts),
      ),
    )
  })

  test('updates, deletes, TOAST, truncates, column changes, messages and transactions', async () => {
    const big = "(SELECT string_agg(md5(n::text), '') FROM generate_series(1, 200) n)"
    const setup = `
      CREATE TYPE mood AS ENUM ('sad', 'ok');
      CREATE TABLE plain (b int, a text, note text NOT NULL, mood mood, PRIMARY KEY (a, b));
      CREATE TABLE whole (id int PRIMARY KEY, n int, big text); ALTER TABLE whole REPLICA IDENTITY FULL;
      CREATE TABLE toast (id int PRIMARY KEY, n int, big text, bytes bytea, list text[], numbers int[],
        days date[], ids uuid[], json jsonb);
      CREATE TABLE keyless (n int); ALTER TABLE keyless REPLICA IDENTITY FULL;
      CREATE TABLE indexed (code text NOT NULL UNIQUE, n int);
      ALTER TABLE indexed REPLICA IDENTITY USING INDEX indexed_code_key;
      CREATE TABLE generated (id int PRIMARY KEY, twice int GENERATED ALWAYS AS (id * 2) STORED);
      CREATE TABLE parted (id int PRIMARY KEY) PARTITION BY RANGE (id);
      CREATE TABLE part PARTITION OF parted DEFAULT;
      INSERT INTO plain VALUES (1, 'a', 'x'), (2, 'a', 'x'), (3, 'a', 'x');
      INSERT INTO whole VALUES (1, 1, ${big}); INSERT INTO keyless VALUES (1);
      INSERT INTO indexed VALUES ('a', 1); INSERT INTO generated VALUES (1); INSERT INTO parted VALUES (1);
      INSERT INTO toast VALUES (1, 1, ${big}, ${big}::bytea, ARRAY[${big}],
        ARRAY(SELECT hashint4(n) FROM generate_series(1, 2000) n),
        ARRAY(SELECT date '2000-01-01' + abs(hashint4(n) % 99999) FROM generate_series(1, 2000) n),
        ARRAY(SELECT md5(n::text)::uuid FROM generate_series(1, 400) n), to_jsonb(${big}))`
    const changes = [
      "UPDATE plain SET note = 'y' WHERE b = 1; UPDATE plain SET b = 9 WHERE b = 2; DELETE FROM plain WHERE b = 3",
      'UPDATE whole SET n = 2; DELETE FROM whole; UPDATE toast SET n = 2',
      'UPDATE keyless SET n = 2; DELETE FROM keyless; UPDATE indexed SET n = 2; DELETE FROM indexed',
      'INSERT INTO generated VALUES (2); INSERT INTO parted VALUES (2)',
      'TRUNCATE whole, toast',
      "ALTER TABLE keyless ADD added text DEFAULT 'new'; INSERT INTO keyless VALUES (3)",
      "SELECT pg_logical_emit_message(true, 'audit', 'text')",
    ]
    const settings = { 'skipped.operations': 'none', 'provide.transaction.metadata': 'true' }
    await expectSameCapture('changes', setup, settings, changes, {
      'public.plain': 9,
      'public.whole': 5,
      'public.toast': 3,
      'public.keyless': 5,
      'public.indexed': 4,
      'public.generated': 2,
      'public.parted': 1,
      'public.part': 2,
      message: 1,
      transaction: 12,
    })
  })

  test('filters, custom keys, masks and name adjustment', async () => {
    const table = '"9 odd-table"'
    const row = (id: number) =>
      `INSERT INTO ${table} VALUES (${id}, 'k', 'secret', 'long text', 'é🦊', 'é🦊', 'gone', 1)`
    const setup = `CREATE TABLE ${table} (id int PRIMARY KEY, "1st key" text, masked text, short text,
      hashed varchar(20), hashed2 text, hidden text, "a.é_b" int);
      COMMENT ON COLUMN ${table}.short IS 'A comment'; ${row(1)}`
    const settings = {
      'table.include.list': 'PUBLIC\\.9.*',
      'column.exclude.list': '.*\\.hidden',
      'message.key.columns': 'public.9.*:1st key,id',
      'column.mask.with.3.chars': '.*\\.masked',
      'column.truncate.to.4.chars': '.*\\.short',
      'column.mask.hash.SHA-256.with.salt.pepper': '.*\\.hashed',
      'column.mask.hash.v2.MD5.with.salt.pepper': '.*\\.hashed2',
      'schema.name.adjustment.mode': 'avro',
      'field.name.adjustment.mode': 'avro_unicode',
      'include.schema.comments': 'true',
      'tombstones.on.delete': 'false',
    }
    await expectSameCapture(
      'names',
      setup,
      settings,
      [row(2), `DELETE FROM ${table} WHERE id = 1`, row(3)],
      {
        'public.9_odd-table': 4,
      },
    )
  })
})

compareStrictMode(() => [server, workers])
compareSignalsWithJava(
  () => workers,
  (name) => createPostgres(server, name),
)

test('the comparison reports the fields that differ between the two workers', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'kafkette-lines-'))
  await using connector = await workers.run('lines', (side) => {
    const file = join(directory.path, side)
    writeFileSync(file, `same\n${side}\n`)
    return { 'connector.class': 'FileStreamSource', file, topic: 'lines' }
  })

  await connector.expectSameRecords('lines', { count: 1 })
  const { java, ours } = await connector.read('lines', 2)
  expect(differencesBetween(java, ours)).toEqual([
    'record 1: value.payload: Java has "java", Kafkette has "ours"',
  ])
  expect(differencesBetween(java, ours, ['value.payload'])).toEqual([])
})
