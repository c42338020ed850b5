// Tests runtime behaviour that needs a real cluster: transactions across worker crashes, dead
// letter queues and topic creation.
import { setTimeout as sleep } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import type { SourceRecord } from '../../../connect/api/plugin-types.ts'
import { until } from '../../../src/real/until.ts'
import { startCluster } from '../../../fixture/index.ts'
import { createClient } from '../../../src/client/index.ts'
import {
  scriptedSink,
  scriptedSource,
  sourceRecord,
} from '../../support/connect/connect-scripts.ts'
import {
  committed,
  createTopic,
  realPorts as ports,
  RealWorker,
} from '../../support/connect/real-connect-worker.ts'

describe('the runtime on a real cluster', () => {
  it('has every record of an exactly-once source once, whenever its worker dies', async () => {
    await using cluster = await startCluster()
    await createTopic(cluster, 't')
    const total = 600
    const source = scriptedSource(async (context) => {
      const from = next.get(context) ?? Number(context.offset({ file: 'f' })?.at ?? 0)
      await context.sleep(2)
      const records: SourceRecord[] = []
      for (let at = from + 1; at <= Math.min(from + 7, total); at += 1)
        records.push(sourceRecord(at))
      next.set(context, from + records.length)
      return records.length === 0 ? null : records
    })
    const next = new Map<object, number>()
    for (const lifeMs of [700, 450, 600, 380]) {
      const worker = await new RealWorker(cluster, source, true).start({})
      await sleep(lifeMs)
      worker.kill()
    }
    const last = await new RealWorker(cluster, source, true).start({})
    const records = await committed(cluster, 't', total)
    expect(records.map(({ value }) => String(value))).toEqual(
      Array.from({ length: total }, (_each, at) => `v${at + 1}`),
    )
    expect(last.states).toEqual(['c-0 RUNNING'])
    await last.stop()
  })

  it('fences the producers of a connector, and resumes it from an altered offset', async () => {
    await using cluster = await startCluster()
    await createTopic(cluster, 't')
    let at = 0
    const source = scriptedSource(async (context) => {
      await context.sleep(10)
      return [sourceRecord((at += 1))]
    })
    const worker = await new RealWorker(cluster, source, true).start({
      'offsets.storage.topic': 'mine',
    })
    await committed(cluster, 't', 5)
    const properties = {
      name: 'c',
      'connector.class': 'Scripted',
      'offsets.storage.topic': 'mine',
    }
    await worker.worker.fenceZombies('c', properties, 1)
    await until({ what: 'the end of the task', timeoutMs: 10_000 }, () =>
      worker.states.includes('c-0 FAILED'),
    )
    const partition = { file: 'f' }
    const wanted = [{ partition, offset: { at: 3 } }]
    expect(await worker.worker.alterOffsets('c', properties, wanted)).toContain('altered')
    expect(await worker.worker.offsets('c', properties)).toEqual(wanted)
    expect(await worker.worker.alterOffsets('c', properties, null)).toContain('reset')
    expect(await worker.worker.offsets('c', properties)).toEqual([])
    await worker.stop()
  })

  it('logs the topic that a source is waiting for, and can stop the source meanwhile', async () => {
    await using cluster = await startCluster({
      properties: { 'auto.create.topics.enable': 'false' },
    })
    const source = scriptedSource(async (context) => {
      await context.sleep(10)
      return [sourceRecord(1)]
    })
    const patient = await new RealWorker(cluster, source, false).start({})
    await until({ what: 'the warning', timeoutMs: 10_000 }, () =>
      patient.messages.some((message) =>
        message.endsWith('reported a recoverable issue: {t=UNKNOWN_TOPIC_OR_PARTITION}'),
      ),
    )
    const other = await new RealWorker(cluster, source, false).start({
      'producer.override.max.block.ms': '200',
    })
    await until({ what: 'the failure', timeoutMs: 10_000 }, () => other.traces.length > 0)
    expect(other.traces[0]).toContain('Topic t not present in metadata after 200 ms.')
    await Promise.all([patient.stop(), other.stop()])
  })

  it('creates topics from creation groups and dead-letters unreadable records', async () => {
    await using cluster = await startCluster()
    const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
    const admin = client.admin()
    const batches = [[sourceRecord(1, { value: '{no json' }), sourceRecord(2, { value: '2' })]]
    const source = scriptedSource(async (context) => {
      const batch = batches.shift()
      if (batch !== undefined) return batch
      await context.sleep(100)
      return null
    })
    const writer = await new RealWorker(cluster, source, false).start({
      'topic.creation.default.partitions': '1',
      'topic.creation.default.replication.factor': '1',
      'topic.creation.default.retention.ms': '123456',
    })
    await committed(cluster, 't', 2)
    const configs = await admin.configs.describe({ type: 2, name: 't' })
    expect(configs.find(({ name }) => name === 'retention.ms')?.value).toBe('123456')
    const seen: unknown[] = []
    const sink = scriptedSink((records) => void seen.push(...records.map(({ value }) => value)))
    const reader = await new RealWorker(cluster, sink, false).start({
      topics: 't',
      'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
      'value.converter.schemas.enable': 'false',
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'dlq',
      'errors.deadletterqueue.topic.replication.factor': '1',
      'errors.deadletterqueue.context.headers.enable': 'true',
    })
    const [dead] = await committed(cluster, 'dlq', 1)
    expect(String(dead!.value)).toBe('{no json')
    expect(dead!.headers.map(({ key }) => key)).toContain('__connect.errors.exception.stacktrace')
    await until({ what: 'the good record', timeoutMs: 10_000 }, () => seen.length > 0)
    expect(seen.map(Number)).toEqual([2])
    await reader.stop()
    await writer.stop()
    const offsets = await reader.worker.offsets('c', {
      name: 'c',
      'connector.class': 'Scripted',
      topics: 't',
    })
    expect(offsets.map(({ offset }) => offset?.kafka_offset)).toEqual([2])
    await client.close()
  })
})
