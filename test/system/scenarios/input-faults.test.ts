// Tests that the faults of schedule 3 reach the application, and that a correct one survives them.
import { once } from 'node:events'
import { Kafka } from 'kafkajs'
import { describe, it } from 'vitest'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { productionFaults, runScenario } from '../../../scenarios/chaos/index.ts'
import type { AppFunction, Cluster, FaultKind, Scenario } from '../../../scenarios/chaos/index.ts'
import { createClient, type Properties } from '../../../src/client/index.ts'
import { forEachBatch, type BatchHeader } from '../../../src/wire/record-batch.ts'

const UNCOMMITTED = { 'isolation.level': 'read_uncommitted' }

function relay(consuming: Properties = {}, producing: Properties = {}): AppFunction {
  return async ({ cluster: { bootstrapServers }, signal }) => {
    const client = createClient({ bootstrapServers, ports: realPorts() })
    const producer = client.producer({ 'linger.ms': '0', ...producing })
    const consumer = client.consumer({
      'group.id': 'billing',
      'fetch.max.wait.ms': '50',
      'heartbeat.interval.ms': '100',
      'auto.offset.reset': 'earliest',
      'enable.auto.commit': 'false',
      'isolation.level': 'read_committed',
      ...consuming,
    })

    consumer.subscribe(['orders'])
    while (!signal.aborted) {
      const records = await consumer.poll(50)
      await Promise.all(
        records.map(({ key, value }) => producer.send({ topic: 'invoices', key, value })),
      )
      // After a rebalance, the records are delivered again.
      if (records.length > 0) await consumer.commitSync().catch(() => undefined)
    }
    await client.close()
  }
}

/** Also returns the batches of each partition in each Fetch response. */
async function run(faults: Scenario['faults'], more: Partial<Scenario> = {}) {
  const responses: BatchHeader[][] = []
  const ready = (k: Cluster) =>
    k.observe({
      api: 'Fetch',
      onResponse: ({ body }) => {
        for (const { records } of body.responses.flatMap(({ partitions }) => partitions)) {
          const batches: BatchHeader[] = []
          if (records !== null) forEachBatch(records, (header) => batches.push(header))
          responses.push(batches)
        }
      },
    })

  const expect = { output: 'invoices', guarantee: 'at-least-once' } as const
  const timeline: string[] = []
  const { runs } = await runScenario(
    { cluster: { brokers: 1 }, app: relay(), input: 'orders', ready, faults, expect, ...more },
    { shrink: 0, onProgress: ({ text }) => timeline.push(text) },
  )
  return { ...runs[0]!, responses, batches: responses.flat(), timeline: timeline.join('\n') }
}

const only = (...kinds: FaultKind[]) => productionFaults({ schedule: 3, kinds })
const EXACT = { expect: { output: 'invoices', guarantee: 'exactly-once' } } as const

describe.concurrent('a correct application', () => {
  it('gets the transactions of several producers in one response', async ({ expect }) => {
    const { verdict, responses } = await run(only('aborted-input'), EXACT)
    const mixed = responses.find((batches) => batches.filter((each) => each.isControl).length >= 8)

    expect(verdict).toBe('pass')
    expect(
      new Set(mixed?.filter((each) => each.isTransactional).map((each) => each.producerId)).size,
    ).toBe(3)
  })

  it('gets gaps, empty batches and an offset out of range', async ({ expect }) => {
    const { verdict, batches, coverage } = await run(only('compaction', 'retention'), EXACT)

    expect([verdict, coverage?.map(({ fired }) => fired)]).toEqual(['pass', [1, 1]])
    expect(batches.some(({ recordCount }) => recordCount === 0)).toBe(true)
    expect(
      batches.some((each) => each.recordCount > 0 && each.recordCount <= each.lastOffsetDelta),
    ).toBe(true)
  })

  it('gets a backlog in the codec of its own producer', async ({ expect }) => {
    const app = relay({}, { 'compression.type': 'lz4' })
    const { verdict, batches, untested } = await run(
      [{ fault: 'compressed-input' }, { fault: 'backlog', records: 90 }],
      { app },
    )

    expect(verdict).toBe('pass')
    expect(batches.some(({ codec, recordCount }) => codec === 3 && recordCount > 60)).toBe(true)
    expect(untested).toEqual([expect.stringContaining('gzip, snappy, zstd')])
  })

  it('consumes a new partition, and recovers from a second fault', async ({ expect }) => {
    const { verdict, timeline } = await run([
      { fault: 'new-partition', kind: 'new-partition' },
      { fault: 'interrupted-recovery', cause: 'rebalance', effect: 'error' },
    ])

    expect(verdict).toBe('pass')
    expect(timeline).toContain('JoinGroup request fails with COORDINATOR_LOAD_IN_PROGRESS')
  })

  it('replaces idle connections', async ({ expect }) => {
    const app = relay({}, { 'request.timeout.ms': '1000' })
    const { verdict, timeline, coverage } = await run(
      only('idle-reset', 'idle-drop', 'reauthentication'),
      { app },
    )

    expect(verdict).toBe('pass')
    expect(timeline).toContain('The producer uses another connection')
    expect(coverage?.map(({ missed }) => missed)).toEqual([
      null,
      null,
      expect.stringContaining('--user'),
    ])
  })

  it('with a list of records is told which kinds were not tested', async ({ expect }) => {
    const records = Array.from({ length: 300 }, (_, id) => ({ key: `${id}`, value: 'order' }))
    const faults = only('backlog', 'new-partition', 'compaction', 'retention', 'aborted-input')
    const { verdict, coverage, untested } = await run(faults, {
      ...EXACT,
      input: { topic: 'orders', records },
    })

    expect(verdict).toBe('pass')
    expect(coverage?.flatMap(({ kind, fired }) => (fired === 0 ? kind : []))).toEqual([
      'backlog',
      'new-partition',
    ])
    expect(untested).toContainEqual(expect.stringMatching(/^app-kill, .*not selected$/))
  })
})

describe.concurrent('a consumer', () => {
  it('gets no compaction by default if its input is not compacted', async ({ expect }) => {
    const { verdict, faults } = await run([
      { fault: 'compaction', lenient: true, optional: true },
      { fault: 'backlog', records: 90 },
    ])

    expect(verdict).toBe('pass')
    expect(faults[0]?.missed).toContain('the input is not compacted')
  })

  it('that stalls at a gap is reported with its Fetch loop', async ({ expect }) => {
    const app: AppFunction = async ({ cluster, signal }) => {
      const kafka = new Kafka({ brokers: cluster.bootstrapServers.split(','), logLevel: 0 })
      const producer = kafka.producer()
      const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 50 })
      await Promise.all([producer.connect(), consumer.connect()])
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      await consumer.run({
        eachMessage: async ({ message: { key, value } }) => {
          await producer.send({ topic: 'invoices', messages: [{ key, value }] })
        },
      })

      if (!signal.aborted) await once(signal, 'abort')
      await consumer.disconnect()
      await producer.disconnect()
    }
    const { violation, stall } = await run(only('compaction'), { app, timeout: '10s' })

    expect(violation).toMatchObject({ cause: 'fetch-loop', pointsAtLibrary: true })
    expect(stall?.partitions).toMatchObject([
      { partition: 0, pattern: 'refetching' },
      { partition: 2, pattern: 'refetching' },
    ])
  })

  it('with read_uncommitted gets no aborted records by default', async ({ expect }) => {
    const fault = 'transactional-input'
    const result = await run([{ fault }, { fault, aborts: true, lenient: true, optional: true }], {
      app: relay(UNCOMMITTED),
    })

    expect(result.verdict).toBe('pass')
    expect(result.faults[1]?.missed).toContain('--transactional-input')
    expect(result.warnings).toContainEqual(expect.stringContaining('read_uncommitted'))
  })

  it('with read_uncommitted fails if transactions are declared', async ({ expect }) => {
    const { violation } = await run(only('aborted-input'), { app: relay(UNCOMMITTED) })
    expect(violation?.kind).toBe('aborted')
  })

  it('that resets to the latest offset loses records to retention', async ({ expect }) => {
    const { violation } = await run(only('retention'), {
      app: relay({ 'auto.offset.reset': 'latest' }),
    })
    expect(violation?.kind).toBe('lost')
  })
})
