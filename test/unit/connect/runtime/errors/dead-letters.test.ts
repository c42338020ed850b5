// Records that a sink cannot process reach the dead letter queue unchanged, before their offsets
// are committed (KIP-298, KIP-610).
import { describe, expect, it } from 'vitest'
import {
  batches,
  scriptedSink,
  scriptedSource,
  sourceRecord,
} from '../../../../support/connect/connect-scripts.ts'
import { WorkerFixture } from '../../../../support/connect/connect-worker.ts'

const SINK = {
  'connector.class': 'Scripted',
  topics: 't',
  'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
  'value.converter.schemas.enable': 'false',
  'errors.deadletterqueue.topic.name': ' dlq ',
  'errors.deadletterqueue.topic.replication.factor': '1',
  'errors.deadletterqueue.context.headers.enable': 'true',
}

function headersOf(fixture: WorkerFixture, at: number): Readonly<Record<string, string>> {
  const { headers } = fixture.kafka.topics.get('dlq')![at]!
  return Object.fromEntries(headers.map(({ key, value }) => [key, String(value)]))
}

describe('a dead letter queue', () => {
  it('is created if missing, and receives the original bytes with error headers', async () => {
    const fixture = new WorkerFixture([scriptedSink(() => undefined)])
    const key = Buffer.from('k')
    fixture.kafka.append('t', '{bad', {
      key,
      timestampMs: 7,
      headers: [{ key: 'mine', value: Buffer.from('1') }],
    })
    fixture.kafka.append('t', '1')
    fixture.startTask({ ...SINK, 'errors.tolerance': 'all' })
    await fixture.run(100)
    expect(fixture.kafka.createdTopics).toEqual([
      { name: 'dlq', partitions: 1, replicationFactor: 1 },
    ])
    expect(fixture.kafka.topics.get('dlq')).toMatchObject([{ key, timestampMs: 7 }])
    expect(fixture.kafka.values('dlq')).toEqual(['{bad'])
    expect(headersOf(fixture, 0)).toMatchObject({
      mine: '1',
      '__connect.errors.topic': 't',
      '__connect.errors.partition': '0',
      '__connect.errors.offset': '0',
      '__connect.errors.connector.name': 'c',
      '__connect.errors.task.id': '0',
      '__connect.errors.stage': 'VALUE_CONVERTER',
      '__connect.errors.class.name': 'org.apache.kafka.connect.json.JsonConverter',
      '__connect.errors.exception.class.name': 'org.apache.kafka.connect.errors.DataException',
    })
    expect(Object.keys(headersOf(fixture, 0)).length).toBe(11)
    expect(
      fixture.kafka.createdClients.map(([kind, { 'client.id': id }]) => `${kind} ${id}`),
    ).toEqual([
      'producer connector-dlq-producer-c-0',
      'consumer connector-consumer-c-0',
      'admin connector-dlq-adminclient-',
    ])
  })

  it('also receives the record that fails the task', async () => {
    const fixture = new WorkerFixture([scriptedSink(() => undefined)])
    fixture.kafka.append('t', '{bad')
    fixture.startTask(SINK)
    await fixture.run(100)
    expect(fixture.states).toEqual(['c-0 RUNNING', 'c-0 FAILED'])
    expect(fixture.kafka.values('dlq')).toEqual(['{bad'])
  })

  it('fails the task when it cannot be created', async () => {
    const fixture = new WorkerFixture([scriptedSink(() => undefined)])
    fixture.kafka.onCreateTopic = () => new Error('no')
    fixture.startTask(SINK)
    await fixture.run(100)
    expect(fixture.traces[0]).toContain('Could not initialize dead letter queue with topic=dlq')
  })

  it('delays the commit until reported records are written', async () => {
    const sink = scriptedSink((records, context) => {
      for (const record of records) {
        if (record.value === 2) void context.errantRecords!.report(record, new Error('no twos'))
      }
    })
    const fixture = new WorkerFixture([sink], {
      properties: { 'offset.flush.interval.ms': '1000' },
    })
    fixture.kafka.append('t', '1')
    fixture.kafka.append('t', '2')
    fixture.kafka.onSend = () => 'hold'
    fixture.startTask({ ...SINK, 'errors.tolerance': 'all' })
    await fixture.run(10_000)
    expect(fixture.kafka.committed.size).toBe(0)
    fixture.kafka.release()
    await fixture.run(2000)
    expect(fixture.kafka.committed.get('t')).toBe(2)
    expect(headersOf(fixture, 0)).toMatchObject({
      '__connect.errors.stage': 'TASK_PUT',
      '__connect.errors.exception.message': 'no twos',
    })
  })

  it('delays the commit until records reported during the flush are written', async () => {
    const reports: (() => void)[] = []
    const flush = () => reports.splice(0).forEach((report) => report())
    const sink = scriptedSink(
      (records, { errantRecords }) => {
        for (const record of records) {
          reports.push(() => void errantRecords!.report(record, new Error('rejected')))
        }
      },
      { task: { flush } },
    )
    const fixture = new WorkerFixture([sink], {
      properties: { 'offset.flush.interval.ms': '1000' },
    })
    fixture.kafka.append('t', '1')
    fixture.kafka.onSend = () => 'hold'
    fixture.startTask({ ...SINK, 'errors.tolerance': 'all' })
    await fixture.run(10_000)
    expect(fixture.kafka.committed.size).toBe(0)
    fixture.kafka.release()
    await fixture.run(2000)
    expect(fixture.kafka.committed.get('t')).toBe(1)
    expect(fixture.kafka.values('dlq')).toEqual(['1'])
  })

  it('delays the commit until records that failed conversion are written', async () => {
    const fixture = new WorkerFixture([scriptedSink(() => undefined)], {
      properties: { 'offset.flush.interval.ms': '1000' },
    })
    fixture.kafka.append('t', '{bad')
    fixture.kafka.onSend = () => 'hold'
    fixture.startTask({ ...SINK, 'errors.tolerance': 'all' })
    await fixture.run(20_000)
    expect(fixture.kafka.committed.size).toBe(0)
    expect(fixture.messages).toContain(
      'c-0: Skipping the offset commit: writes to the dead letter queue did not complete within 5000 ms',
    )
    fixture.kafka.release()
    await fixture.run(7000)
    expect([...fixture.kafka.committed.values()]).toEqual([1])
  })

  it('fails the task for a report when errors are not tolerated, or when the report is lost', async () => {
    const sink = scriptedSink((records, context) => {
      for (const record of records) {
        try {
          void context.errantRecords!.report(record, new Error('no'))
        } catch {
          // The task ignores the error and continues.
        }
      }
    })
    const strict = new WorkerFixture([sink])
    strict.kafka.append('t', '1')
    strict.startTask(SINK)
    await strict.run(100)
    expect(strict.traces[0]).toContain('Tolerance exceeded in error handler')
    expect(strict.kafka.committed.size).toBe(0)
    const lossy = new WorkerFixture([sink], { properties: { 'offset.flush.interval.ms': '1000' } })
    lossy.kafka.append('t', '1')
    lossy.kafka.onSend = () => new Error('gone')
    lossy.startTask({ ...SINK, 'errors.tolerance': 'all' })
    await lossy.run(3000)
    expect(lossy.traces[0]).toContain('Failed to write a record to the dead letter queue')
    expect(lossy.kafka.committed.size).toBe(0)
  })

  it('has no errant record reporter when neither it nor error logging is configured', async () => {
    const seen: unknown[] = []
    const sink = scriptedSink((_records, { errantRecords }) => void seen.push(errantRecords))
    const fixture = new WorkerFixture([sink])
    fixture.kafka.append('t', '1')
    fixture.startTask({ 'connector.class': 'Scripted', topics: 't' })
    await fixture.run(10)
    expect(seen[0]).toBeNull()
  })
})

describe('topics of a source', () => {
  const SOURCE = {
    'connector.class': 'Scripted',
    'topic.creation.default.partitions': '2',
    'topic.creation.default.replication.factor': '1',
    'topic.creation.groups': 'compacted',
    'topic.creation.compacted.include': 'state-.*, other',
    'topic.creation.compacted.exclude': 'state-x',
    'topic.creation.compacted.replication.factor': '-1',
    'topic.creation.compacted.cleanup.policy': 'compact',
  }

  it('are created from the matching group before the first record is sent', async () => {
    const records = ['t', 'state-a', 'state-x', 't'].map((topic, at) => sourceRecord(at, { topic }))
    const fixture = new WorkerFixture([scriptedSource(batches(records))])
    fixture.kafka.onSend = ({ topic }) => {
      expect(fixture.kafka.topics.has(topic)).toBe(true)
      return null
    }
    fixture.startTask(SOURCE)
    await fixture.run(100)
    const simple = { partitions: 2, replicationFactor: 1, configs: {} }
    expect(fixture.kafka.createdTopics).toEqual([
      { name: 't', ...simple },
      {
        name: 'state-a',
        partitions: 2,
        replicationFactor: -1,
        configs: { 'cleanup.policy': 'compact' },
      },
      { name: 'state-x', ...simple },
    ])
    expect(fixture.kafka.values('t').length).toBe(2)
  })

  it('are not created when they exist or topic creation is disabled', async () => {
    const there = new WorkerFixture([scriptedSource(batches([sourceRecord(1)]))])
    there.kafka.topics.set('t', [])
    there.startTask(SOURCE)
    await there.run(100)
    const off = new WorkerFixture([scriptedSource(batches([sourceRecord(1)]))], {
      properties: { 'topic.creation.enable': 'false' },
    })
    off.startTask(SOURCE)
    await off.run(100)
    for (const { kafka } of [there, off]) {
      expect(kafka.createdTopics).toEqual([])
      expect(kafka.values('t')).toEqual(['v1'])
    }
  })

  it('fail the task when they cannot be created or a group is invalid', async () => {
    const fixture = new WorkerFixture([scriptedSource(batches([sourceRecord(1)]))])
    fixture.startTask({ ...SOURCE, 'topic.creation.default.partitions': '0' })
    await fixture.run(100)
    expect(fixture.traces[0]).toContain('topic.creation.compacted.partitions is "0"')
  })
})
