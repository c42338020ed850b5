import { expect, it } from 'vitest'
import { findFlowConflicts } from '../../../../../connect/mirror/maker/flow-conflicts.ts'
import { findUnusedSettings } from '../../../../../connect/mirror/maker/unused-settings.ts'
import type { Properties } from '../../../../../src/client/index.ts'

const FILE = {
  clusters: 'A, B',
  'A.bootstrap.servers': 'a:9092',
  'B.bootstrap.servers': 'b:9092',
  'A->B.enabled': 'true',
}
const BOTH_WAYS = { 'B->A.enabled': 'true' }
const IDENTITY = {
  'replication.policy.class': 'org.apache.kafka.connect.mirror.IdentityReplicationPolicy',
}

function warningsOf(more: Properties): readonly string[] {
  const properties = { ...FILE, ...more }
  const unused = findUnusedSettings(properties).map(({ message }) => message)
  return [...unused, ...findFlowConflicts(properties)]
}

it('does not warn about keys that take effect', () => {
  const keys = `tasks.max replication.factor offset.storage.replication.factor offset.storage.segment.bytes
    config.providers.file.class ssl.truststore.location worker.sync.timeout.ms sasl.login.retry.backoff.ms
    A.ssl.keystore.password A.consumer.fetch.min.bytes B.producer.linger.ms B.offset.flush.interval.ms
    B.status.storage.partitions A->B.topics A->B.consumer.max.poll.records A->B.transforms.route.type
    A->B.producer.override.linger.ms A->B.source.admin.client.id A->B.topic.creation.default.partitions`
  expect(warningsOf(Object.fromEntries(keys.split(/\s+/).map((key) => [key, '1'])))).toEqual([])
})

it.each([
  ['replication.factr', '(did you mean "replication.factor"?)'],
  ['A-B.enabled', '(did you mean "A->B.enabled"?)'],
  ['A->B.topic', '(did you mean "A->B.topics"?)'],
  ['A.consumer.fetch.min.byte', '(did you mean "A.consumer.fetch.min.bytes"?)'],
  ['A->B.consumer.auto.ofset.reset', '(did you mean "A->B.consumer.auto.offset.reset"?)'],
  ['C.bootstrap.servers', '"C" is not listed in clusters'],
  ['offset.flush.interval.ms', 'as in B.offset.flush.interval.ms'],
  ['exactly.once.source.support', 'as in B.exactly.once.source.support'],
  ['A->B.exactly.once.source.support', 'as in B.exactly.once.source.support'],
  ['consumer.auto.offset.reset', 'as in A.consumer.auto.offset.reset'],
  ['auto.offset.reset', 'as in A.consumer.auto.offset.reset'],
  ['A.auto.offset.reset', 'as in A.consumer.auto.offset.reset'],
  ['A->B.auto.offset.reset', 'as in A->B.consumer.auto.offset.reset'],
  ['compression.type', 'as in B.producer.compression.type'],
  ['B.compression.type', 'as in B.producer.compression.type'],
  ['producer.linger.ms', 'as in B.producer.linger.ms'],
  ['A->B.producer.linger.ms', 'Set A->B.producer.override.linger.ms'],
  ['A->B.security.protocol', 'as in A.security.protocol'],
  ['transforms.route.type', 'as in A->B.transforms.route.type'],
  ['A.topics', 'as in A->B.topics'],
  ['B.listeners', 'Set listeners at the top level'],
  ['listeners', 'without dedicated.mode.enable.internal.rest=true'],
  ['topics.blacklist', 'Use topics.exclude'],
  ['A->B.groups.blacklist', 'Use A->B.groups.exclude'],
  ['config.properties.blacklist', 'Use config.properties.exclude'],
  ['name', 'every flow runs the same three connectors'],
])('warns that %s has no effect, without its value', (key, advice) => {
  const [warning, ...others] = warningsOf({ [key]: 'hunter2' })
  expect(others).toEqual([])
  expect(warning).toContain(key)
  expect(warning).toContain(advice)
  expect(warning).not.toContain('hunter2')
})

it.each<[Properties, string]>([
  [{ 'B->A.topics': 't' }, 'The settings of B->A have no effect without B->A.enabled=true'],
  [{ 'A->B.enabled': 'false' }, 'No flow is enabled'],
  [
    { ...BOTH_WAYS, 'A->B.offset-syncs.topic.location': 'target' },
    'A->B and B->A share mm2-offset-syncs.A.internal on cluster "B"',
  ],
  [{ ...BOTH_WAYS, ...IDENTITY, 'A->B.topics': 'orders' }, 'A->B and B->A form a loop'],
  [{ ...BOTH_WAYS, 'replication.policy.separator': '' }, 'A->B and B->A form a loop'],
])('warns about the flows of %j', (more, message) => {
  expect(warningsOf(more)).toEqual([expect.stringContaining(message)])
})

it('accepts the identity policy in both directions for different topics', () => {
  const topics = { 'A->B.topics': 'orders', 'B->A.topics': 'refunds' }
  expect(warningsOf({ ...BOTH_WAYS, ...IDENTITY, ...topics })).toEqual([])
})
