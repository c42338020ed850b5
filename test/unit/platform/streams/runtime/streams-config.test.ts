import { expect, it } from 'vitest'
import { StreamsConfig } from '../../../../../platform/streams/runtime/streams-config.ts'

function configOf(options: object): StreamsConfig {
  const required = { applicationId: 'app', bootstrapServers: 'localhost:9092' }
  return new StreamsConfig({ ...required, ...options })
}

it("has Java's defaults for each guarantee", () => {
  expect(configOf({})).toMatchObject({ commitIntervalMs: 30_000, cacheMaxBytes: 10_485_760 })
  const config = configOf({ processingGuarantee: 'exactly_once_v2' })
  expect(config.commitIntervalMs).toBe(100)
  expect(config.client('main.consumer.', 'p')).toMatchObject({
    'client.id': 'app-p-consumer',
    'isolation.level': 'read_committed',
    'auto.offset.reset': 'earliest',
  })
  expect(config.client('producer.', 'p')).toMatchObject({
    'transactional.id': 'app-p-1',
    'transaction.timeout.ms': '10000',
  })
})

it("accepts Java's names for its options, and the supported value of other configs", () => {
  const properties = {
    'application.id': 'java',
    'commit.interval.ms': 5,
    'cache.max.bytes.buffering': 0,
    'num.stream.threads': 1,
    'topic.min.insync.replicas': 2,
  }
  expect(configOf({ applicationId: undefined, properties })).toMatchObject({
    applicationId: 'java',
    commitIntervalMs: 5,
    cacheMaxBytes: 0,
    topicConfigs: { 'min.insync.replicas': '2' },
  })
})

it('gives each client the property with the most specific prefix', () => {
  const name = 'request.timeout.ms'
  const config = configOf({
    properties: { [name]: 1, [`consumer.${name}`]: 2, [`restore.consumer.${name}`]: 3 },
  })
  const prefixes = ['admin.', 'main.consumer.', 'restore.consumer.'] as const
  expect(prefixes.map((prefix) => config.client(prefix, 'p')[name])).toEqual(['1', '2', '3'])
})

it('keeps the default heartbeat interval below a short session timeout', () => {
  const config = configOf({ properties: { 'session.timeout.ms': 600 } })
  expect(config.client('main.consumer.', 'p')['heartbeat.interval.ms']).toBe('200')
})

it.each([
  [{ commitInterval: 1 }, 'did you mean "commitIntervalMs"'],
  [{ applicationId: undefined }, '"applicationId" must be a non-empty string, not undefined'],
  [{ bootstrapServers: 'localhost' }, 'expected host:port'],
  [{ processingGuarantee: 'exactly_once' }, 'or "exactly_once_v2", not "exactly_once"'],
  [{ commitIntervalMs: '5' }, 'not the string "5"'],
  [{ replicationFactor: 0 }, '"replicationFactor" must be an integer from 1'],
  [{ processingExceptionHandler: 'continue' }, 'must be a function'],
  [{ logger: {} }, 'warn() and error()'],
  [{ properties: { 'sesion.timeout.ms': 1 } }, 'did you mean "session.timeout.ms"'],
  [{ properties: { 'producer.max.poll.records': 1 } }, 'Unknown property "producer.max.poll'],
  [{ properties: { 'linger.ms': 'soon' } }, 'linger.ms'],
  [{ properties: { 'linger.ms': null } }, 'must be a string, a number or a boolean'],
  [{ properties: { 'num.stream.threads': 4 } }, 'must be "1", not "4": an instance has one thread'],
  [{ properties: { 'consumer.group.id': 'g' } }, 'the group ID is the application ID'],
  [{ properties: { 'default.key.serde': 'x' } }, 'pass keySerde and valueSerde'],
  [{ properties: { 'state.cleanup.delay.ms': -1 } }, 'an integer of at least 0'],
  [{ commitIntervalMs: 1, properties: { 'commit.interval.ms': 2 } }, 'set only one'],
  [{ processingGuarantee: 'exactly_once_v2', commitIntervalMs: 10_000 }, 'transaction.timeout.ms'],
  [
    {
      processingGuarantee: 'exactly_once_v2',
      properties: { 'isolation.level': 'read_uncommitted' },
    },
    'requires isolation.level "read_committed"',
  ],
  [{ properties: { 'auto.offset.reset': 'by_duration:PT1H' } }, 'earliest, latest or none'],
])('rejects %j', (options, message) => {
  expect(() => configOf(options)).toThrow(message)
})
