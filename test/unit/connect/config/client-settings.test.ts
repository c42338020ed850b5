import { describe, expect, it } from 'vitest'
import type { Properties } from '../../../../connect/api/plugin-types.ts'
import {
  adminSettings,
  checkOverrides,
  consumerSettings,
  sourceProducerSettings,
  workerAdminSettings,
} from '../../../../connect/config/client-settings.ts'
import {
  parseConnectorConfig,
  type ConnectorConfig,
} from '../../../../connect/config/connector-config.ts'
import {
  parseStandaloneConfig,
  type WorkerConfig,
} from '../../../../connect/config/worker-config.ts'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../../connect/plugins/plugins.ts'
import { createWorkerLogger } from '../../../../connect/common/worker-event.ts'

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const WORKER = {
  'bootstrap.servers': 'localhost:9092',
  'key.converter': JSON_CONVERTER,
  'value.converter': JSON_CONVERTER,
  'offset.storage.file.filename': '/tmp/connect.offsets',
}
const SOURCE = { name: 's', 'connector.class': 'FileStreamSource', file: 'f', topic: 't' }
const SINK = { name: 'k', 'connector.class': 'FileStreamSink', file: 'f', topics: 't,u' }
const plugins = new Plugins(builtinPlugins)
const quiet = createWorkerLogger(() => undefined, null)

function worker(more: Properties = {}): WorkerConfig {
  return parseStandaloneConfig({ ...WORKER, ...more }, quiet)
}

function connector(properties: Properties): ConnectorConfig {
  return parseConnectorConfig(properties, plugins, quiet)
}

describe('the settings of a task’s clients', () => {
  it('apply Kafka’s defaults, then the worker’s settings, then the connector’s overrides', () => {
    const given = worker({ 'producer.linger.ms': '7', 'producer.acks': '1' })
    const properties = { ...SOURCE, 'producer.override.linger.ms': '9' }
    expect(sourceProducerSettings(given, connector(properties), 2, null)).toMatchObject({
      'bootstrap.servers': 'localhost:9092',
      'client.id': 'connector-producer-s-2',
      'max.in.flight.requests.per.connection': '1',
      'delivery.timeout.ms': '2147483647',
      'linger.ms': '9',
      acks: '1',
    })
    expect(consumerSettings(worker(), connector(SINK), 0)).toMatchObject({
      'group.id': 'connect-k',
      'enable.auto.commit': 'false',
      'auto.offset.reset': 'earliest',
    })
    expect(workerAdminSettings(worker({ 'retry.backoff.ms': '5' }))).toEqual({
      'bootstrap.servers': 'localhost:9092',
      'client.id': 'connect-standalone',
      'retry.backoff.ms': '5',
    })
  })

  it('allow one in-flight request unless the producer is idempotent', () => {
    const inFlight = (properties: Properties): string | undefined =>
      sourceProducerSettings(worker(properties), connector(SOURCE), 0, null)[
        'max.in.flight.requests.per.connection'
      ]
    expect(inFlight({})).toBeUndefined()
    expect(inFlight({ 'producer.enable.idempotence': 'FALSE' })).toBe('1')
    expect(inFlight({ 'producer.acks': '0' })).toBe('1')
  })

  it('always use the worker’s transactional ID for an exactly-once source', () => {
    const properties = { ...SOURCE, 'producer.override.transactional.id': 'mine' }
    expect(sourceProducerSettings(worker(), connector(properties), 0, 'g-s-0')).toMatchObject({
      'transactional.id': 'g-s-0',
      'enable.idempotence': 'true',
    })
  })

  it('inherit unprefixed worker settings only for the admin client', () => {
    const given = worker({
      'retry.backoff.ms': '5',
      'admin.client.id': 'a',
      listeners: 'http://:1',
    })
    const properties = { ...SOURCE, 'admin.override.retry.backoff.ms': '6' }
    expect(adminSettings(given, connector(properties), 'b')).toEqual({
      'bootstrap.servers': 'localhost:9092',
      'client.id': 'a',
      'retry.backoff.ms': '6',
    })
  })

  it('can be overridden only if the policy allows it', () => {
    const check = (policy: string, name: string): void =>
      checkOverrides(
        worker({
          'connector.client.config.override.policy': policy,
          'connector.client.config.override.allowlist': 'linger.ms',
        }),
        connector({ ...SOURCE, [`producer.override.${name}`]: '1' }),
      )
    check('All', 'acks')
    check('Principal', 'sasl.mechanism')
    check('Allowlist', 'linger.ms')
    expect(() => check('None', 'acks')).toThrow(
      "producer.override.acks: The 'None' policy does not allow 'acks' to be overridden",
    )
    expect(() => check('Principal', 'acks')).toThrow("'Principal' policy")
    expect(() => check('Allowlist', 'acks')).toThrow("'Allowlist' policy")
    expect(() => check('Some', 'acks')).toThrow('expected All, None, Principal or Allowlist')
  })
})
