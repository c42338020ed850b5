// Offsets are read, altered and reset as in Kafka Connect (KIP-875).
import { describe, expect, it } from 'vitest'
import {
  readOffsetRecord,
  type ConnectorOffset,
} from '../../../../../connect/store/offset-records.ts'
import { scriptedSink, scriptedSource } from '../../../../support/connect/connect-scripts.ts'
import { WorkerFixture } from '../../../../support/connect/connect-worker.ts'

const SOURCE = { name: 'c', 'connector.class': 'Scripted' }
const SINK = { ...SOURCE, topics: 't' }
const partition = { file: 'f' }

describe('the offsets of a source', () => {
  it('can be read, altered and reset', async () => {
    const seen: unknown[] = []
    const source = scriptedSource(() => null, {
      connector: { alterOffsets: (_properties, offsets) => seen.push(offsets) > 0 },
    })
    const fixture = new WorkerFixture([source])
    const { worker } = fixture
    const change = (offsets: readonly ConnectorOffset[] | null): Promise<string> =>
      fixture.wait(worker.alterOffsets('c', SOURCE, offsets))
    expect(await fixture.wait(worker.offsets('c', SOURCE))).toEqual([])
    expect(await change([{ partition, offset: { at: 5 } }])).toBe(
      'The offsets for this connector have been altered successfully',
    )
    expect(await fixture.wait(worker.offsets('c', SOURCE))).toEqual([
      { partition, offset: { at: 5 } },
    ])
    expect(await change(null)).toBe('The offsets for this connector have been reset successfully')
    expect(seen).toEqual([[{ partition, offset: { at: 5 } }], [{ partition, offset: null }]])
    expect(await fixture.wait(worker.offsets('c', SOURCE))).toEqual([])
  })

  it('are unchanged when the connector rejects the request or they are invalid', async () => {
    const source = scriptedSource(() => null, {
      connector: {
        alterOffsets: () => {
          throw new Error('not these')
        },
      },
    })
    const fixture = new WorkerFixture([source])
    const offsets = [{ partition, offset: { at: 5 } }]
    const rejected = await fixture.failure(fixture.worker.alterOffsets('c', SOURCE, offsets))
    expect(rejected.message).toBe('Failed to modify offsets for source connector c')
    expect((rejected.cause as Error).message).toBe('not these')
    const nested = [{ partition, offset: { at: [1] } }] as unknown as readonly ConnectorOffset[]
    const wrong = await fixture.failure(fixture.worker.alterOffsets('c', SOURCE, nested))
    expect(wrong.message).toBe(
      'Offsets may only contain primitive types as values, but field at contains ARRAY',
    )
    expect(fixture.offsets.stored.size).toBe(0)
  })

  it('are changed in a transaction of the first task when the source is exactly-once', async () => {
    const fixture = new WorkerFixture([scriptedSource(() => null)], {
      group: {
        id: 'g',
        offsetsTopic: 'offsets',
        isExactlyOnce: true,
        openOffsets: () => fixture.offsets,
      },
    })
    const offsets = [{ partition, offset: { at: 5 } }]
    const response = await fixture.wait(fixture.worker.alterOffsets('c', SOURCE, offsets))
    expect(response).toContain('The Connect framework-managed offsets for this connector have been')
    const [stored] = fixture.kafka.topics.get('offsets')!
    expect(readOffsetRecord(stored!.key, stored!.value)).toEqual({ connector: 'c', ...offsets[0] })
    expect([...fixture.kafka.owners.keys()]).toEqual(['g-c-0'])
  })
})

describe('the offsets of a sink', () => {
  const offset = (topic: string, at: unknown): ConnectorOffset =>
    ({
      partition: { kafka_topic: topic, kafka_partition: '0' },
      offset: at === null ? null : { kafka_offset: at },
    }) as ConnectorOffset

  it('are those of its group', async () => {
    const fixture = new WorkerFixture([scriptedSink(() => undefined)])
    const { worker, kafka } = fixture
    kafka.committed.set('t', 7).set('u', 8)
    expect(await fixture.wait(worker.offsets('c', SINK))).toEqual([
      { partition: { kafka_topic: 't', kafka_partition: 0 }, offset: { kafka_offset: 7 } },
      { partition: { kafka_topic: 'u', kafka_partition: 0 }, offset: { kafka_offset: 8 } },
    ])
    const wanted = [offset('t', '3'), offset('u', null)]
    expect(await fixture.wait(worker.alterOffsets('c', SINK, wanted))).toContain(
      'will need to be manually altered in the system that the connector uses.',
    )
    expect([...kafka.committed]).toEqual([['t', 3]])
    for (let round = 0; round < 2; round += 1) {
      expect(await fixture.wait(worker.alterOffsets('c', SINK, null))).toContain('have been reset')
      expect(kafka.committed.size).toBe(0)
    }
  })

  it('cannot be altered while tasks are running', async () => {
    const fixture = new WorkerFixture([scriptedSink(() => undefined)])
    const { worker, kafka } = fixture
    kafka.committed.set('t', 7)
    kafka.activeGroups.add('connect-c')
    const altered = await fixture.failure(worker.alterOffsets('c', SINK, [offset('t', 3)]))
    expect(altered.message).toMatch(
      /^Failed to alter consumer group offsets for connector c either because its tasks haven't stopped/,
    )
    const reset = await fixture.failure(worker.alterOffsets('c', SINK, null))
    expect(reset.message).toMatch(
      /^Failed to reset consumer group offsets for connector c either because its tasks haven't/,
    )
  })

  it('are rejected with the same messages as Kafka when malformed', async () => {
    const fixture = new WorkerFixture([scriptedSink(() => undefined)])
    for (const [bad, why] of [
      [{ partition: null, offset: null }, 'cannot be null or missing'],
      [
        { partition: {}, offset: null },
        "must contain the keys 'kafka_topic' and 'kafka_partition'",
      ],
      [
        { ...offset('t', 1), offset: {} },
        "should either be null or contain the key 'kafka_offset'",
      ],
      [offset('t', 'x'), "Kafka offset value in the provided offsets: 'x'"],
    ] as const) {
      const given = [bad] as unknown as readonly ConnectorOffset[]
      const error = await fixture.failure(fixture.worker.alterOffsets('c', SINK, given))
      expect(error).toMatchObject({ status: 400, message: expect.stringContaining(why) })
    }
  })
})
