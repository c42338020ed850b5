import { describe, expect, it } from 'vitest'
import type { Properties, TransformPlugin } from '../../../../connect/api/plugin-types.ts'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import {
  parseConnectorConfig,
  type ConnectorConfig,
} from '../../../../connect/config/connector-config.ts'
import { checkConverters, createTaskPlugins } from '../../../../connect/runtime/task-plugins.ts'
import { Plugins } from '../../../../connect/plugins/plugins.ts'
import {
  parseDistributedConfig,
  parseStandaloneConfig,
  type WorkerConfig,
} from '../../../../connect/config/worker-config.ts'
import { createWorkerLogger } from '../../../../connect/common/worker-event.ts'
import { ConfigDef } from '../../../../src/base/config-def.ts'
import { ConfigError } from '../../../../src/base/errors.ts'

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
/** Apache Kafka's connect-standalone.properties. */
const KAFKAS_WORKER = {
  'bootstrap.servers': 'localhost:9092',
  'key.converter': JSON_CONVERTER,
  'value.converter': JSON_CONVERTER,
  'key.converter.schemas.enable': 'true',
  'value.converter.schemas.enable': 'true',
  'offset.storage.file.filename': '/tmp/connect.offsets',
  'offset.flush.interval.ms': '10000',
}
const SOURCE = { name: 's', 'connector.class': 'FileStreamSource', file: 'f', topic: 't' }
const SINK = { name: 'k', 'connector.class': 'FileStreamSink', file: 'f', topics: 't,u' }
const plugins = new Plugins(builtinPlugins)

function messagesOf(
  run: (voice: ReturnType<typeof createWorkerLogger>) => void,
): readonly string[] {
  const messages: string[] = []
  run(createWorkerLogger((event) => messages.push(event.message), null))
  return messages
}

function worker(more: Properties = {}): WorkerConfig {
  return parseStandaloneConfig(
    { ...KAFKAS_WORKER, ...more },
    createWorkerLogger(() => undefined, null),
  )
}

function connector(properties: Properties): ConnectorConfig {
  return parseConnectorConfig(
    properties,
    plugins,
    createWorkerLogger(() => undefined, null),
  )
}

describe('the settings of a worker', () => {
  it('accept Apache Kafka’s sample file without warnings', () => {
    const messages = messagesOf((voice) => parseStandaloneConfig(KAFKAS_WORKER, voice))
    expect(messages).toEqual([])
    const { config } = worker()
    expect(config.long('task.shutdown.graceful.timeout.ms')).toBe(5000)
    expect(config.long('offset.flush.timeout.ms')).toBe(5000)
    expect(config.string('header.converter')).toContain('SimpleHeaderConverter')
  })

  it('accept client settings', () => {
    const more = {
      'producer.linger.ms': '1',
      'consumer.fetch.min.bytes': '1',
      'admin.request.timeout.ms': '1',
      'security.protocol': 'PLAINTEXT',
      'retry.backoff.ms': '100',
    }
    expect(
      messagesOf((voice) => parseStandaloneConfig({ ...KAFKAS_WORKER, ...more }, voice)),
    ).toEqual([])
  })

  it('warn about unknown names, with a suggestion, and about ignored settings', () => {
    const warn = (name: string, value: string): string =>
      messagesOf((voice) =>
        parseStandaloneConfig({ ...KAFKAS_WORKER, [name]: value }, voice),
      ).join()
    expect(warn('offset.flush.intervall.ms', '1')).toBe(
      'unknown worker setting "offset.flush.intervall.ms" (did you mean "offset.flush.interval.ms"?)',
    )
    expect(warn('zzz', '1')).toBe('unknown worker setting "zzz"')
    expect(warn('group.id', 'g')).toContain('for distributed workers')
    expect(warn('config.storage.topic', 'c')).toContain('for distributed workers')
    expect(warn('internal.key.converter', JSON_CONVERTER)).toContain('always JSON without schemas')
    expect(warn('offset.storage.filename', 'f')).toContain('"offset.storage.file.filename"?')
  })

  it.each([
    ['config.storage.partitions', 'the config topic always has one partition'],
    ['confg.storage.partitions', '(did you mean "config.storage.partitions"?)'],
    ['status.storage.cleanup.policy', 'internal topics are always compacted'],
    ['offset.storage.file.filename', 'is for standalone workers'],
  ])('do not suggest the setting of another topic for %s', (name, text) => {
    const topics = ['config', 'offset', 'status'].map((kind) => [`${kind}.storage.topic`, kind])
    const worker = { ...KAFKAS_WORKER, ...Object.fromEntries(topics), 'group.id': 'g', [name]: '1' }
    const messages = messagesOf((log) => parseDistributedConfig(worker, log))
    expect(messages.filter((each) => each.includes(name))).toEqual([expect.stringContaining(text)])
  })

  it('reject invalid values with a one-line message that names the setting', () => {
    for (const [name, value] of [
      ['offset.flush.interval.ms', '0'],
      ['offset.flush.interval.ms', 'soon'],
      ['bootstrap.servers', ''],
      ['offset.storage.file.filename', ''],
      ['topic.creation.enable', 'perhaps'],
      ['plugin.discovery', 'none'],
      ['rest.extension.classes', 'a.B'],
      ['listeners', 'ftp://:1'],
      ['listeners', ''],
      ['admin.listeners', 'localhost'],
    ] as const) {
      expect(() => worker({ [name]: value })).toThrow(name)
    }
    expect(() => worker({ 'response.http.headers.config': 'put A:b' })).toThrow(
      'header config action',
    )
    const { 'value.converter': _gone, ...rest } = KAFKAS_WORKER
    expect(() =>
      parseStandaloneConfig(
        rest,
        createWorkerLogger(() => undefined, null),
      ),
    ).toThrow('Missing required configuration "value.converter"')
  })

  it('list the available converters when one is unknown', () => {
    const wrong = worker({ 'key.converter': 'org.apache.kafka.connect.json.JsonConvertor' })
    expect(() => checkConverters(wrong, plugins)).toThrow(`did you mean "${JSON_CONVERTER}"?`)
    expect(() => checkConverters(worker({ 'key.converter.schemas.enable': 'x' }), plugins)).toThrow(
      'key.converter: Invalid value x for configuration schemas.enable',
    )
    checkConverters(worker({ 'header.converter': 'StringConverter' }), plugins)
  })
})

describe('plugins', () => {
  it('are found by full, simple and short names', () => {
    for (const name of [
      'org.apache.kafka.connect.file.FileStreamSourceConnector',
      'FileStreamSourceConnector',
      'FileStreamSource',
    ]) {
      expect(connector({ ...SOURCE, 'connector.class': name }).plugin.kind).toBe('source')
    }
    expect(plugins.find(['converter'], 'Json', 'x').className).toBe(JSON_CONVERTER)
    expect(plugins.find(['header-converter'], 'Simple', 'x').kind).toBe('header-converter')
  })

  it('report an unknown name with a suggestion and the available plugins', () => {
    expect(() => connector({ ...SOURCE, 'connector.class': 'FileStreamSourse' })).toThrow(
      'there is no such connector (did you mean "FileStreamSource"?); available: FileStreamSinkConnector',
    )
    expect(() => connector({ ...SOURCE, 'connector.class': 'io.x.JdbcSourceConnector' })).toThrow(
      ConfigError,
    )
  })
})

describe('the settings of a connector', () => {
  it('accept Apache Kafka’s sample files', () => {
    expect(connector({ ...SOURCE, 'tasks.max': '1' })).toMatchObject({ name: 's', maxTasks: 1 })
    expect(connector(SINK)).toMatchObject({ topics: ['t', 'u'], topicsPattern: null })
  })

  it('match topics.regex against the entire topic name', () => {
    const { topics: _topics, ...rest } = SINK
    const { topicsPattern } = connector({ ...rest, 'topics.regex': 'a|b.*' })
    expect(['a', 'bc', 'xa', 'ab'].filter((each) => topicsPattern!.test(each))).toEqual(['a', 'bc'])
  })

  it('reject invalid or missing settings and name the connector', () => {
    const { topics: _topics, ...noTopics } = SINK
    for (const [properties, why] of [
      [{ 'connector.class': 'FileStreamSource' }, 'lacks "name"'],
      [{ name: 'x' }, 'lacks "connector.class"'],
      [{ ...SOURCE, 'tasks.max': '0' }, 'connector "s": Invalid value 0'],
      [{ ...SOURCE, topic: '' }, 'connector "s"'],
      [{ ...SOURCE, name: 'a\u0007b' }, 'may not contain control sequences'],
      [noTopics, 'Must configure one of topics or topics.regex'],
      [{ ...SINK, 'topics.regex': 'x' }, 'mutually exclusive'],
      [{ ...noTopics, 'topics.regex': '(' }, 'Unclosed group near index 1'],
      [{ ...SINK, 'errors.tolerance': 'ALL' }, 'errors.tolerance'],
    ] as const) {
      expect(() => connector(properties as Properties)).toThrow(why)
    }
  })

  it('warn of unknown names', () => {
    const properties = { ...SOURCE, 'batch.sice': '5', 'key.converter.x': '1' }
    expect(messagesOf((voice) => parseConnectorConfig(properties, plugins, voice))).toEqual([
      'unknown setting "batch.sice" (did you mean "batch.size"?)',
    ])
  })

  it('warn of unknown names for transforms and predicates', () => {
    const properties = {
      ...SOURCE,
      transforms: 'a,a.b',
      'transforms.a.type': 'org.apache.kafka.connect.transforms.HoistField$Value',
      'transforms.a.field': 'line',
      'transforms.a.predicate': 'p',
      'transforms.a.b.type': 'org.apache.kafka.connect.transforms.Flatten$Value',
      'transforms.a.b.delimeter': '_',
      predicates: 'p',
      'predicates.p.type': 'org.apache.kafka.connect.transforms.predicates.RecordIsTombstone',
      'predicates.p.negate': 'true',
    }
    expect(messagesOf((voice) => parseConnectorConfig(properties, plugins, voice))).toEqual([
      'unknown setting "transforms.a.b.delimeter" (did you mean "delimiter"?)',
      'unknown setting "predicates.p.negate"',
    ])
  })

  it('treat errors.retry.timeout=-1 as unlimited', () => {
    const { errors } = connector({ ...SOURCE, 'errors.retry.timeout': '-1' })
    expect(errors.retryTimeoutMs).toBe(Infinity)
  })
})

describe('a connector’s converters and transforms', () => {
  it('use the worker’s converters, or the connector’s without inheriting settings', () => {
    const own = { ...SOURCE, 'value.converter': 'StringConverter' }
    expect(createTaskPlugins(worker(), connector(SOURCE), plugins).valueConverter.className).toBe(
      JSON_CONVERTER,
    )
    expect(createTaskPlugins(worker(), connector(own), plugins).valueConverter.className).toContain(
      'String',
    )
    const json = { ...SOURCE, 'value.converter': 'JsonConverter' }
    const off = worker({ 'value.converter.schemas.enable': 'false' })
    const write = (properties: Properties): string =>
      (
        createTaskPlugins(
          off,
          connector(properties),
          plugins,
        ).valueConverter.instance.fromConnectData('t', null, 'x') as Buffer
      ).toString()
    expect(write(SOURCE)).toBe('"x"')
    expect(write(json)).toBe('{"schema":null,"payload":"x"}')
  })

  it('reject unknown, duplicate or untyped transforms', () => {
    const make = (more: Properties, known = plugins): unknown =>
      createTaskPlugins(worker(), connector({ ...SOURCE, ...more }), known)
    const type = 'InsertFeld$Value'
    expect(() => make({ transforms: 'a', 'transforms.a.type': type })).toThrow(
      'there is no such transform (did you mean "InsertField$Value"?)',
    )
    expect(() => make({ transforms: 'a' })).toThrow('transforms.a.type is missing')
    const plugin: TransformPlugin = {
      kind: 'transform',
      className: 'my.Upper',
      version: '1',
      config: new ConfigDef([]),
      create: () => ({ apply: (record) => record }),
    }
    const more = new Plugins([...builtinPlugins, plugin])
    const known = { transforms: 'a', 'transforms.a.type': 'Upper' }
    expect(make(known, more)).toMatchObject({ transforms: [{ className: 'my.Upper' }] })
    expect(() => make({ ...known, transforms: 'a,a' }, more)).toThrow('Duplicate alias')
    expect(() => make({ ...known, 'transforms.a.predicate': 'p' }, more)).toThrow(
      'predicates is empty',
    )
  })
})
