// The test connectors behave like their Apache Kafka equivalents.
import { describe, expect, it } from 'vitest'
import {
  verifiableSink,
  verifiableSource,
} from '../../../../connect/built-in/verifiable-connectors.ts'
import { startConnector } from '../../../../connectors/testing.ts'

const WITH_SCHEMAS = { 'value.converter.schemas.enable': true }

describe('VerifiableSource', () => {
  it('prints each numbered record when produced and when acked, and resumes after a restart', async () => {
    const lines: Record<string, unknown>[] = []
    const source = await startConnector({
      plugins: [
        verifiableSource((line) => lines.push(JSON.parse(line) as Record<string, unknown>)),
      ],
      config: { 'connector.class': 'VerifiableSource', topic: 't', throughput: 10, name: 'v' },
    })
    const records = await source.waitForRecords(20)
    expect(records[0]).toMatchObject({ key: 0, value: 0 })
    expect(records[19]!.timestampMs - records[9]!.timestampMs).toBeGreaterThan(900)
    expect(lines[0]).toMatchObject({ name: 'v', task: 0, topic: 't', seqno: 0 })
    expect(lines).toContainEqual(expect.objectContaining({ seqno: 5, committed: true }))
    await source.stop()
    const next = source.records().length
    await source.start()
    expect((await source.waitForRecords(next + 1))[next]!.value).toBe(next)
    await source.stop()
  })

  it('supports complete.record.data and creates tasks.max tasks', async () => {
    await using source = await startConnector({
      plugins: [verifiableSource(() => undefined)],
      config: {
        ...{ 'connector.class': 'VerifiableSource', topic: 't', throughput: 5 },
        ...{ 'complete.record.data': true, 'tasks.max': 2 },
      },
    })
    const records = await source.waitForRecords(10)
    expect(records[0]!.value).toMatchObject({ name: 'test', topic: 't', seqno: 0 })
    expect(new Set(records.map(({ key }) => key))).toEqual(new Set([0, 1]))
  })
})

describe('VerifiableSink', () => {
  it('prints each record when received and when flushed', async () => {
    const lines: Record<string, unknown>[] = []
    await using sink = await startConnector({
      plugins: [verifiableSink((line) => lines.push(JSON.parse(line) as Record<string, unknown>))],
      config: { 'connector.class': 'VerifiableSink', topics: 't' },
    })
    sink.send({ key: 3, value: 17 })
    await sink.processed()
    const reported = { name: 'test', task: 3, sinkTask: 0, topic: 't', seqno: 17, offset: 0 }
    expect(lines).toMatchObject([reported, { ...reported, flushed: true }])
    expect(lines[0]).not.toHaveProperty('flushed')
  })
})

describe('SchemaSource', () => {
  it('writes num.messages structs, alternating two schema versions', async () => {
    await using source = await startConnector({
      config: {
        ...{ 'connector.class': 'SchemaSource', topic: 't', 'num.messages': 4 },
        ...{ 'multiple.schema': true, 'partition.count': 3 },
      },
      worker: WITH_SCHEMAS,
    })
    await source.waitForRecords(4)
    await source.advance(5000)
    const values = source.records().map(({ value }) => value)
    expect(values).toHaveLength(4)
    expect(values[0]).toEqual({
      ...{ boolean: true, int: 12, long: 12, float: Math.fround(12.2), double: 12.2 },
      ...{ partitioning: 0, id: 0, seqno: 0 },
    })
    expect(values[1]).toMatchObject({ string: 'def', partitioning: 1, seqno: 1 })
  })
})

describe('the mock connectors', () => {
  it.each(['MockSource', 'MockSink'])('%s: its task fails after the delay', async (name) => {
    const config = { 'connector.class': name, mock_mode: 'task-failure', delay_ms: 2000 }
    const connector = await startConnector({
      config: name === 'MockSink' ? { ...config, topics: 't' } : config,
    })
    await connector.advance(1500)
    expect(connector.status().tasks[0]!.state).toBe('RUNNING')
    await connector.advance(1500)
    expect(connector.status().tasks[0]).toMatchObject({ state: 'FAILED' })
    await connector.stop()
  })

  it('the connector fails while its task keeps running', async () => {
    const config = { 'connector.class': 'MockSource', mock_mode: 'connector-failure', delay_ms: 1 }
    const connector = await startConnector({ config })
    await expect(connector.waitUntil('something else', () => false)).rejects.toThrow(
      'mock_mode is connector-failure',
    )
    expect(connector.status().tasks[0]!.state).toBe('RUNNING')
    await connector.stop()
  })
})
