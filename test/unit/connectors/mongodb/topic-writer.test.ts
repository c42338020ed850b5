import * as driver from 'mongodb'
import { describe, expect, it } from 'vitest'
import type { Properties, SinkRecord, SinkTaskContext } from '../../../../connect/plugin-api.ts'
import { TopicWriter } from '../../../../connectors/mongodb/sink/topic-writer.ts'
import { splitIntoCommands } from '../../../../connectors/mongodb/sink/write-commands.ts'

const PACKAGE = 'com.mongodb.kafka.connect.sink'

/** A writer whose bulk writes fail with `failures`, one after the other, and then succeed. */
function createWriter(properties: Properties, ...failures: Error[]) {
  const warnings: string[] = []
  const bulkWrite = () =>
    failures.length === 0 ? Promise.resolve() : Promise.reject(failures.shift()!)
  const client = {
    options: { retryWrites: true },
    db: () => ({ collection: () => ({ bulkWrite }) }),
  }
  const context = {
    errantRecords: null,
    signal: new AbortController().signal,
    nowMs: () => 0,
    warn: (message: string) => warnings.push(message),
  }
  const writer = new TopicWriter(
    { database: 'd', ...properties },
    { driver, client: client as unknown as driver.MongoClient },
    context as unknown as SinkTaskContext,
  )
  const write = () =>
    writer.write({
      writer,
      database: 'd',
      collection: 'c',
      writes: [writer.plan(recordOf('{}'))!],
    })
  return { writer, write, warnings }
}

function recordOf(value: string | null, key: string | null = null): SinkRecord {
  return {
    topic: 't',
    originalTopic: 't',
    originalPartition: 0,
    offset: 7,
    key,
    value,
  } as SinkRecord
}

function lostConnection(...labels: string[]): Error {
  const cause = new driver.MongoNetworkError('connection closed')
  for (const label of labels) cause.addErrorLabel(label)
  return new driver.MongoBulkWriteError(cause, { getWriteConcernError: () => undefined } as never)
}

describe('TopicWriter', () => {
  it('retries a write once if the driver has not', async () => {
    await createWriter({}, lostConnection()).write()
    await expect(createWriter({}, lostConnection(), lostConnection()).write()).rejects.toThrow(
      'closed',
    )
    await expect(createWriter({}, lostConnection('RetryableWriteError')).write()).rejects.toThrow(
      'closed',
    )
  })

  it('skips the records of an outage with the tolerance all, but not with data', async () => {
    const outage = lostConnection('RetryableWriteError')
    const all = createWriter({ 'errors.tolerance': 'all' }, outage)
    await all.write()
    expect(all.warnings).toEqual([
      'Skipped offset 7 of t-0: Cannot write to d.c: connection closed',
    ])
    const data = createWriter(
      { 'errors.tolerance': 'all', 'mongo.errors.tolerance': 'data' },
      outage,
    )
    await expect(data.write()).rejects.toThrow('Cannot write to d.c')
    expect(data.writer.plan(recordOf('not JSON'))).toBeNull()
  })

  it.each([
    [recordOf('{"$set": {"admin": true}}'), 'Invalid BSON field name $set'],
    [recordOf(null, '{}'), 'Set delete.on.null.values=true'],
    [recordOf('{"a": {"$date": 9e0}}'), 'malformed $date'],
    [recordOf('{"a": {"$date": 9000000000000000}}'), 'cannot write a date'],
  ])('names the offset and the reason of invalid record %#', (record, reason) => {
    const plan = () => createWriter({}).writer.plan(record)
    expect(plan).toThrow('Cannot write offset 7 of t-0')
    expect(plan).toThrow(reason)
  })

  it('skips only the record with an operator, and warns of the difference', () => {
    const { writer, warnings } = createWriter({ 'errors.tolerance': 'all' })
    expect(writer.plan(recordOf('{"$schema": 1}'))).toBeNull()
    expect(warnings[0]).toContain('The MongoDB Kafka connector rejects its whole batch')
  })

  it('keeps the order of an unordered bulk write, and warns of the difference', () => {
    const writes = [{ kind: 'replace' }, { kind: 'delete' }, { kind: 'replace' }] as const
    const warnings: string[] = []
    const commands = splitIntoCommands(writes, false, { warn: (text) => warnings.push(text) })
    expect(commands).toEqual(writes.map((write) => [write]))
    expect(warnings).toEqual([expect.stringContaining('an older write can undo a newer one')])
  })

  it('deletes by a business key', () => {
    const { writer } = createWriter({
      'writemodel.strategy': `${PACKAGE}.writemodel.strategy.DeleteOneBusinessKeyStrategy`,
      'document.id.strategy': `${PACKAGE}.processor.id.strategy.PartialValueStrategy`,
      'value.projection.type': 'allowlist',
      'value.projection.list': 'a.b',
    })
    expect(writer.plan(recordOf('{a: {b: "x", c: 1}, d: 1}'))?.operation).toEqual({
      deleteOne: { filter: new Map([['a.b', 'x']]) },
    })
  })
})
