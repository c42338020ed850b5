import { expect, it } from 'vitest'
import {
  legacyConfigs,
  type LegacyArguments,
} from '../../../../../connect/mirror/maker/legacy/legacy-configs.ts'

const CONSUMER = { 'bootstrap.servers': 'a:9092', 'group.id': 'mirror' }
const PRODUCER = { 'bootstrap.servers': 'b:9092' }

function translate(changes: Partial<LegacyArguments>): ReturnType<typeof legacyConfigs> {
  return legacyConfigs({
    consumer: CONSUMER,
    producer: PRODUCER,
    include: 'orders|refunds',
    streams: 3,
    commitIntervalMs: 500,
    abortsOnSendFailure: true,
    ...changes,
  })
}

it('passes the flags and client settings to the worker and the connector', () => {
  const { worker, connector, groupId, warnings } = translate({
    consumer: { ...CONSUMER, 'security.protocol': 'SSL', 'metadata.max.age.ms': '5000' },
    producer: { ...PRODUCER, 'compression.type': 'lz4', 'key.serializer': 'ignored' },
  })
  expect({ groupId, warnings }).toEqual({ groupId: 'mirror', warnings: [] })
  expect(worker).toMatchObject({
    'bootstrap.servers': 'b:9092',
    'producer.compression.type': 'lz4',
    'offset.flush.interval.ms': '500',
  })
  expect(connector).toMatchObject({
    topics: 'orders|refunds',
    'tasks.max': '3',
    'source.cluster.security.protocol': 'SSL',
    'refresh.topics.interval.seconds': '5',
  })
})

it('starts at the end unless auto.offset.reset is set', () => {
  expect(translate({}).startsAtEnd).toBe(true)
  const consumer = { ...CONSUMER, 'auto.offset.reset': 'earliest' }
  expect(translate({ consumer }).startsAtEnd).toBe(false)
})

it('warns about settings that have no effect', () => {
  const { warnings } = translate({
    consumer: { ...CONSUMER, 'partition.assignment.strategy': 'x', 'auto.ofset.reset': 'x' },
    producer: { ...PRODUCER, 'partitioner.class': 'x' },
  })
  expect(warnings).toEqual([
    expect.stringMatching(/^--consumer.config: partition.assignment.strategy has no effect/),
    '--consumer.config: unknown setting "auto.ofset.reset" (did you mean "auto.offset.reset"?)',
    '--producer.config: partitioner.class has no effect: every record keeps its partition number',
  ])
})

it.each<[Partial<LegacyArguments>, string | RegExp]>([
  [{ consumer: { 'bootstrap.servers': 'a:9092' } }, '--consumer.config lacks group.id'],
  [{ producer: { ...PRODUCER, acks: 'most' } }, /^--producer.config: .*acks/],
  [{ producer: {} }, '--producer.config lacks bootstrap.servers'],
  [{ producer: { 'bootstrap.servers': 'a:9092' } }, 'mirrored into itself'],
  [{ producer: { ...PRODUCER, 'linger.ms': 'long' } }, /^--producer.config: .*linger.ms/],
])('rejects %j', (changes, message) => {
  expect(() => translate(changes)).toThrow(message)
})
