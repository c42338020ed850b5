// The results are those of Apache Kafka 4.4.0 with remote.log.storage.system.enable=true.
import { expect, it } from 'vitest'
import { BrokerConfigs } from '../../../../broker/config/broker-configs.ts'
import { configRules } from '../../../../broker/config/config-rules.ts'
import { ResourceType } from '../../../../broker/metadata/configs-image.ts'
import { topicConfigOf } from '../../../../broker/replica/topic-config.ts'

const TIERED = 'remote.storage.enable=true'

function brokerWith(text = ''): BrokerConfigs {
  return new BrokerConfigs({
    'node.id': '1',
    'process.roles': 'broker,controller',
    'controller.listener.names': 'CONTROLLER',
    ...Object.fromEntries(valuesOf(text)),
  })
}

function valuesOf(text: string): ReadonlyMap<string, string> {
  const entries = text.split(' ').filter((entry) => entry !== '')
  return new Map(entries.map((entry) => entry.split('=') as [string, string]))
}

function problemWith(text: string, { stored = '', broker = '' } = {}): string | null {
  const configs = brokerWith(broker)
  const rules = configRules(configs.live, configs)
  return rules.validate(ResourceType.TOPIC, valuesOf(text), valuesOf(stored))?.message ?? null
}

it.each([
  '',
  'local.retention.ms=3600000 remote.copy.lag.ms=3600000',
  'retention.ms=-1 local.retention.ms=-1 remote.copy.lag.ms=9999999999',
  'local.retention.bytes=1000 remote.copy.lag.bytes=-1',
  'remote.log.copy.disable=true retention.ms=5 local.retention.ms=5',
  'cleanup.policy=',
])('accepts a tiered topic with "%s"', (text) => {
  expect(problemWith(`${TIERED} ${text}`)).toBeNull()
})

it.each([
  ['cleanup.policy=compact,delete', 'only supports topics with cleanup.policy=delete'],
  ['local.retention.ms=-1', 'must not be -1 as retention.ms value is set as 604800000.'],
  ['retention.bytes=5 local.retention.bytes=6', 'more than retention.bytes property value: 5'],
  ['retention.ms=5 remote.copy.lag.ms=6', 'exceed local.retention.ms (effective value: 5)'],
  ['local.retention.bytes=5 remote.copy.lag.bytes=6', 'exceed local.retention.bytes'],
  ['remote.log.copy.disable=true local.retention.ms=5', '`retention.ms` must be set to the'],
])('rejects "%s" only for a tiered topic', (text, message) => {
  expect(problemWith(`${TIERED} ${text}`)).toContain(message)
  expect(problemWith(text)).toBeNull()
})

it("applies the rules to the broker's defaults", () => {
  const broker = 'log.local.retention.ms=7200000 log.retention.hours=3'
  expect(problemWith(TIERED, { broker })).toBeNull()
  expect(problemWith(`${TIERED} retention.ms=1000`, { broker })).toContain('Invalid value 7200000')
  expect(problemWith(TIERED, { broker: 'log.cleanup.policy=compact' })).toContain('only supports')
})

it('disables tiered storage only with remote.log.delete.on.disable', () => {
  const options = { stored: TIERED }
  expect(problemWith('', options)).toContain('It is invalid to disable remote storage')
  expect(problemWith('remote.log.delete.on.disable=true', options)).toBeNull()
})

it('keeps the data for the total retention', () => {
  const { live } = brokerWith('log.local.retention.bytes=1')
  const topic = valuesOf(`${TIERED} retention.ms=5000 local.retention.ms=1`)
  expect(topicConfigOf(live, topic).log).toMatchObject({ retentionMs: 5000, retentionBytes: -1 })
})
