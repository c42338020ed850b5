import { describe, expect, it } from 'vitest'
import { ConfigResourceType, OffsetSpec } from '../../../../src/client/index.ts'
import { StreamsBuilder, TimeWindows } from '../../../../platform/streams/index.ts'
import {
  copyingTopology,
  countingTopology,
  soon,
  taskIdsOf,
  TestApplication,
} from '../../../support/streams/test-application.ts'

const REPARTITION = 'app-counts-repartition'

function windowedCount() {
  const builder = new StreamsBuilder()
  builder
    .stream('in')
    .groupBy((_key, value) => value)
    .windowedBy(TimeWindows.of({ sizeMs: 1000, graceMs: 500 }))
    .count({ materialized: { name: 'counts', logging: { 'segment.ms': '7000' } } })
  return builder.build()
}

async function configsOf(app: TestApplication, name: string) {
  const entries = await app.k.admin.configs.describe({ type: ConfigResourceType.TOPIC, name })
  return Object.fromEntries(entries.map((entry) => [entry.name, entry.value]))
}

describe.concurrent('internal topics', () => {
  it("get Java's partition counts and configs", async () => {
    await using app = await TestApplication.create(3)
    await app.start(windowedCount(), { properties: { 'topic.segment.ms': 5000 } })
    const topics = await app.k.admin.describeTopics([REPARTITION, 'app-counts-changelog'])
    expect(topics.map(({ partitions }) => partitions.length)).toEqual([3, 3])
    expect(await configsOf(app, REPARTITION)).toMatchObject({
      'cleanup.policy': 'delete',
      'retention.ms': '-1',
      'segment.bytes': '52428800',
      'segment.ms': '5000',
    })
    expect(await configsOf(app, 'app-counts-changelog')).toMatchObject({
      'cleanup.policy': 'compact,delete',
      'retention.ms': String(1500 + 86_400_000),
      'segment.ms': '7000',
    })
  })

  it('are created once if several instances start together', async () => {
    await using app = await TestApplication.create(3)
    const instances = await Promise.all([1, 2, 3].map(() => app.start(windowedCount())))
    await soon(() => expect(instances.map((each) => taskIdsOf(each).length)).toEqual([2, 2, 2]))
    expect(instances.flatMap(({ log }) => log)).toEqual([])
  })

  it('must have the expected number of partitions', async () => {
    const topics = { 'app-counts-changelog': { partitions: 1 } }
    await using app = await TestApplication.create(2, { topics })
    await expect(app.start(countingTopology())).rejects.toThrow(
      /"app-counts-changelog" has 1 partition, .* need 2; run "kafkette streams-application-reset"/,
    )
  })

  it('cause a warning if retention could delete state', async () => {
    await using app = await TestApplication.create(1, { topics: { 'app-counts-changelog': {} } })
    const { log } = await app.start(countingTopology())
    await soon(() => expect(log[0]).toContain('app-counts-changelog has cleanup.policy=delete'))
  })

  it("report the broker's reason if they cannot be created", async () => {
    await using app = await TestApplication.create()
    await expect(app.start(countingTopology(), { replicationFactor: 3 })).rejects.toThrow(
      /Cannot create the internal topic "app-counts-changelog": .*replication factor/i,
    )
  })

  it('are purged up to the committed offset', async () => {
    await using app = await TestApplication.create()
    await app.start(windowedCount(), { properties: { 'repartition.purge.interval.ms': 20 } })
    await app.produceKeys('abc')
    const queries = [REPARTITION, 'in'].map((topic) => ({
      topic,
      partition: 0,
      timestampMs: OffsetSpec.EARLIEST,
    }))
    await soon(async () => {
      const starts = await app.k.admin.listOffsets(queries)
      expect([starts.get(`${REPARTITION}-0`)?.offset, starts.get('in-0')?.offset]).toEqual([3, 0])
    })
  })
})

describe.concurrent('source topics', () => {
  it('must be co-partitioned for a join', async () => {
    await using app = await TestApplication.create(2, { topics: { users: { partitions: 3 } } })
    const builder = new StreamsBuilder()
    builder.stream('in').join(builder.table('users'), (left, right) => left + right)
    await expect(app.start(builder.build())).rejects.toMatchObject({
      code: 'TOPOLOGY',
      message: expect.stringContaining('"in" has 2 partitions and "users" has 3 partitions'),
    })
    expect(await app.k.admin.listTopics()).toHaveLength(3)
  })

  it('may match a pattern, appear later, grow and be deleted', async () => {
    await using app = await TestApplication.create()
    const properties = { 'metadata.max.age.ms': 30 }
    const instance = await app.start(copyingTopology('source', /log-\d/), { properties })
    expect(taskIdsOf(instance)).toEqual([])
    await app.k.admin.createTopics([{ name: 'log-1' }, { name: 'log-10' }])
    await app.k.produce('log-10', ['ignored'])
    await app.k.produce('log-1', ['first'])
    expect(await app.output(1)).toEqual(['first'])
    await app.k.admin.createPartitions('log-1', 2)
    await soon(() => expect(taskIdsOf(instance)).toEqual(['0_0', '0_1']))
    await app.k.admin.deleteTopics(['log-1'])
    await soon(() => expect([instance.streams.state, taskIdsOf(instance)]).toEqual(['RUNNING', []]))
  })

  it('stop the instance if they are deleted', async () => {
    await using app = await TestApplication.create()
    const { streams } = await app.start(copyingTopology())
    await app.k.admin.deleteTopics(['in'])
    await expect(streams.closed).rejects.toMatchObject({ code: 'MISSING_SOURCE_TOPIC' })
  })

  it.each(['at_least_once', 'exactly_once_v2'] as const)(
    'stop the instance if they are deleted during a commit, with %s',
    async (processingGuarantee) => {
      await using app = await TestApplication.create()
      const api = processingGuarantee === 'at_least_once' ? 'OffsetCommit' : 'TxnOffsetCommit'
      app.k.fault({ api, onRequest: () => app.k.admin.deleteTopics(['in']) })
      const properties = { 'default.api.timeout.ms': 500_000, 'max.block.ms': 500_000 }
      const { streams } = await app.start(copyingTopology(), { processingGuarantee, properties })
      await expect(streams.closed).rejects.toMatchObject({ code: 'MISSING_SOURCE_TOPIC' })
    },
  )

  it('start where the offsetReset of their source says', async () => {
    await using app = await TestApplication.create(1, { topics: { more: { records: ['early'] } } })
    await app.produceKeys('x')
    await expect(
      app.start(copyingTopology('source', 'in', { offsetReset: 'none' })),
    ).rejects.toMatchObject({ code: 'NO_OFFSET', message: expect.stringContaining('in-0') })
    await app.start(
      copyingTopology('source', 'in', { offsetReset: 'latest' })
        .addSource('other', 'more')
        .addSink('otherSink', 'out', 'other'),
    )
    await app.produceKeys('y')
    expect((await app.output(2)).sort()).toEqual(['early', 'y'])
  })

  it('are read from the start, with a warning, if the committed offset is gone', async () => {
    await using app = await TestApplication.create()
    await app.produceKeys('abc')
    await app.k.admin.groups.alterOffsets('app', [{ topic: 'in', partition: 0, offset: 1 }])
    await app.k.admin.deleteRecords({ topic: 'in', partition: 0 }, 2)
    const { log } = await app.start(copyingTopology())
    expect(await app.output(1)).toEqual(['c'])
    expect(log).toEqual(['Offset 1 of in-0 is out of range; continuing at the earliest offset, 2'])
  })
})

describe.concurrent('a task with several inputs', () => {
  const timed = (...times: number[]) =>
    times.map((offsetMs) => ({ value: String(offsetMs), timestampMs: 1e12 + offsetMs }))

  it('merges them by timestamp, across many fetches', async () => {
    await using app = await TestApplication.create(1, { topics: { more: {} } })
    for (const time of [1, 2, 3, 7, 8]) await app.k.produce('in', timed(time))
    await app.k.produce('more', timed(4, 5, 6, 9))
    const properties = { 'max.partition.fetch.bytes': 1, 'buffered.records.per.partition': 2 }
    await app.start(copyingTopology('source', ['in', 'more']), { properties })
    expect((await app.output(9)).join('')).toBe('123456789')
  })

  it('waits for an empty input for maxTaskIdleMs', async () => {
    await using app = await TestApplication.create(1, { topics: { more: {} } })
    await app.k.produce('in', timed(2))
    const topology = copyingTopology('source', ['in', 'more'])
    const { streams } = await app.start(topology, { maxTaskIdleMs: 100_000 })
    await soon(async () => expect(await app.k.countRequests({ api: 'Fetch' })).toBeGreaterThan(2))
    await app.k.produce('more', timed(1))
    expect(await app.output(1)).toEqual(['1'])
    await streams.close()
    await app.start(topology, { maxTaskIdleMs: 50 })
    expect(await app.output(2)).toEqual(['1', '2'])
  })
})
