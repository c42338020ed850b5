// Runs a case in which Kafkette's default behaviour differs from Java Debezium's. Strict mode must
// give Java's records, and the default mode must warn once of each difference.
import { expect } from 'vitest'
import { startCluster, type ConnectorSettings } from '../../../fixture/index.ts'
import { CLUSTER_OPTIONS, Side, type WorkerPair } from './java-debezium.ts'
import { valueAt } from './record-differences.ts'

export interface StrictCase {
  readonly setup: string
  readonly settings?: ConnectorSettings
  /** Scripts to run after the connectors have started. */
  readonly changes: readonly string[]
  /** The number of records to compare, by table. */
  readonly counts: Readonly<Record<string, number>>
  /** Without strict mode: the table, the index of a record, a path in it, and its value. */
  readonly kept?: readonly (readonly [string, number, string, unknown])[]
  /** Without strict mode: a part of each warning. */
  readonly warnings: readonly string[]
  /** A last script, on which Java and strict mode fail, and parts of their messages. */
  readonly failure?: { readonly sql: string; readonly java: string; readonly ours: string }
}

/** The database that all three connectors read. */
export interface CaseDatabase {
  settingsFor(side: string): ConnectorSettings
  /** Resolves when no change can end up in a snapshot any more. */
  whenStreaming(sides: readonly Side[]): Promise<unknown>
  run(sql: string): Promise<unknown>
  topicOf(table: string): string
}

const POLL = { interval: 50, timeout: 30_000 }
/** Each connector takes its snapshot at its own position and time. */
const MASKS = [/^value\.payload\.source\.(?:lsn|txId|sequence|pos|ts_.s)$/]

export async function expectStrictParity(
  workers: WorkerPair,
  name: string,
  database: CaseDatabase,
  { settings, changes, counts, kept = [], warnings, failure }: StrictCase,
): Promise<void> {
  await using k = await startCluster({ ...CLUSTER_OPTIONS, connect: {} })
  const usual = new Side('ours', k, k.connect.url)
  const warned: string[] = []
  k.connect.follow(({ kind, fields }) => {
    if (kind === 'plugin.differs') warned.push(String(fields['message']))
  })
  await usual.put(name, { ...database.settingsFor('usual'), ...settings })
  await using pair = await workers.run(name, (side) => ({
    ...database.settingsFor(side),
    ...settings,
  }))
  await database.whenStreaming([usual, workers.java, workers.ours])
  for (const sql of changes) await database.run(sql)
  for (const [table, count] of Object.entries(counts)) {
    await pair.expectSameRecords(database.topicOf(table), { count, masks: MASKS })
  }
  for (const [table, index, path, value] of kept) {
    const records = await usual.read(name, database.topicOf(table), index + 1)
    expect(valueAt(records[index], path), `${table} ${path}`).toEqual(value)
  }
  if (failure !== undefined) {
    await database.run(failure.sql)
    const { java, ours } = await pair.failures()
    expect(java).toContain(failure.java)
    expect(ours).toContain(failure.ours)
  }
  const countsOfWarnings = () =>
    warnings.map((part) => [part, warned.filter((text) => text.includes(part)).length])
  await expect.poll(countsOfWarnings, POLL).toEqual(warnings.map((part) => [part, 1]))
  expect(await usual.traceOf(name)).toBeUndefined()
}
