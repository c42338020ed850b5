import { test } from 'vitest'
import { WorkerPair } from '../support/java-debezium.ts'
import { valueAt, type ChangeRecord } from '../support/record-differences.ts'
import { ROWS, testSnapshotCrash } from '../support/signal-cases.ts'
import { COMPARES_ALL, expectSameTables, SignalRun } from '../support/signal-comparison.ts'
import { signalSettings, type SignalDatabase } from '../support/signal-database.ts'
import type { Setup } from './capture.ts'
import { collectionOf, insertJson, settingsFor } from './database.ts'

const IDS = {
  numbers: ['1', '{"$numberLong": "2"}', '3'],
  objects: [1, 2, 3].map((n) => `{"$oid": "${String(n).repeat(24)}"}`),
  uuids: [1, 2, 3].map((n) => `{"$uuid": "${String(n).repeat(8)}-4455-6677-8899-aabbccddeeff"}`),
  mixed: ['1', '"a"', '"é"'],
}

function databaseOf(setup: Setup, name: string): SignalDatabase {
  const signals = setup.client.db(name).collection<{ _id: string }>('signals')
  return {
    name,
    namespace: name,
    settings: { ...settingsFor(setup, name), ...signalSettings(name, name) },
    signal: (...rows) => signals.insertMany(rows.map(([_id, type, data]) => ({ _id, type, data }))),
  }
}

async function playSignals(setup: Setup, run: SignalRun<SignalDatabase>) {
  const { database } = run
  for (const [name, ids] of Object.entries(IDS)) {
    await insertJson(collectionOf(setup, database.name, name), ...ids.map((id) => `{"_id": ${id}}`))
  }
  await run.configure({ 'collection.include.list': `.*\\.(${Object.keys(IDS).join('|')})` })
  await run.waitFor('COMPLETED', 1)
  const all = run.about(
    ['numbers', 'missing', 'ob.*', 'uuids', 'mixed'],
    run.filtered('numbers', '{_id: {$gt: 1}}'),
  )
  await database.signal(['all', 'execute-snapshot', all])
  await run.waitFor('COMPLETED', 2)
  await run.drain('first')
  await database.signal(
    ['two', 'execute-snapshot', run.about(['objects', 'uuids'])],
    ['s', 'stop-snapshot', run.about(['uuids'])],
  )
  await run.waitFor('COMPLETED', 3)
  await run.drain('second')
  const blocking = run.about(['numbers'], {
    type: 'blocking',
    ...run.filtered('numbers', '{_id: 3}'),
  })
  await database.signal(['block', 'execute-snapshot', blocking])
  await run.waitFor('COMPLETED', 4)
  await run.drain('third')
}

/** Java sends the documents of a chunk in hash order. */
function sortDocuments(records: ChangeRecord[], table: string): ChangeRecord[] {
  const keyOf = (record: ChangeRecord) => valueAt(record, 'key.payload.id') as string
  return table in IDS ? records.toSorted((a, b) => keyOf(a).localeCompare(keyOf(b))) : records
}

export function testSignals(setup: () => Setup): void {
  test.runIf(COMPARES_ALL)('signals and notifications match Debezium', async () => {
    const workers = await WorkerPair.start('debezium-mongodb')
    try {
      const runs = await workers.onBoth(async (side) => {
        const run = new SignalRun(side, databaseOf(setup(), `signals_${side.name}`))
        await playSignals(setup(), run)
        return run
      })
      await expectSameTables(runs, ['notes', 'signals', ...Object.keys(IDS)], [], sortDocuments)
    } finally {
      await workers.stop()
    }
  })

  testSnapshotCrash(
    () => setup().k,
    async () => {
      const table = collectionOf(setup(), 'crash_signals', 't')
      await table.insertMany(Array.from({ length: ROWS }, (_, _id) => ({ _id, version: 0 })))
      const change = async (ids: readonly number[], version: number, deletedId: number) => {
        await Promise.all(ids.map((_id) => table.replaceOne({ _id }, { version })))
        await table.deleteOne({ _id: deletedId })
      }
      const settings = { 'incremental.snapshot.chunk.size': 20 }
      return [{ database: databaseOf(setup(), 'crash_signals'), settings, change }]
    },
  )
}
