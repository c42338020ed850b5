// Dynamic broker configs. The rules and error messages match Apache Kafka 4.3.1.
import { describe, expect, it } from 'vitest'
import { BrokerConfigs } from '../../../../broker/config/broker-configs.ts'
import {
  describeBroker,
  describeClusterDefault,
} from '../../../../broker/config/config-description.ts'
import { isDynamic } from '../../../../broker/config/dynamic-config-rules.ts'
import { brokerConfigDef } from '../../../../broker/config/config.ts'
import { DeltaBuilder } from '../../../../broker/metadata/delta.ts'
import { MetadataImage } from '../../../../broker/metadata/image.ts'
import { metadataRecord } from '../../../../src/wire/metadata-record.ts'
import { Release } from '../../../../broker/release/release.ts'

const NODE = {
  'node.id': '1',
  'process.roles': 'broker,controller',
  'controller.listener.names': 'CONTROLLER',
  'num.io.threads': '6',
}
const BROKER = 4

class Bench {
  readonly configs = new BrokerConfigs(NODE)
  readonly #image = new MetadataImage()

  /** A null value removes the setting. */
  set(resourceName: string, name: string, value: string | null): boolean {
    const changes = new DeltaBuilder()
    const data = { resourceType: BROKER, resourceName, name, value }
    this.#image.apply(metadataRecord('ConfigRecord', data), undefined, undefined, changes)
    return this.configs.apply(changes.build(), this.#image)
  }

  described(name: string) {
    return describeBroker(this.configs).find((each) => each.name === name)
  }
}

describe('the configs of a running broker', () => {
  it('apply static, cluster-wide and per-broker values in order, and revert on removal', () => {
    const bench = new Bench()
    const { live } = bench.configs
    const seen = [live.int('num.io.threads')]
    for (const [name, value] of [
      ['', '7'],
      ['1', '8'],
      ['2', '9'],
      ['', null],
      ['1', null],
    ] as const) {
      bench.set(name, 'num.io.threads', value)
      seen.push(live.int('num.io.threads'))
    }
    expect(seen).toEqual([6, 7, 8, 8, 8, 6])
  })

  it('ignore values that are for other brokers, invalid or read-only', () => {
    const bench = new Bench()
    expect(bench.set('2', 'num.io.threads', '9')).toBe(false)
    bench.set('1', 'num.io.threads', 'many')
    bench.set('1', 'broker.rack', 'r')
    bench.set('', 'listeners', 'PLAINTEXT://:1')
    const { live } = bench.configs
    expect(live.int('num.io.threads')).toBe(6)
    expect(live.nullableString('broker.rack')).toBeNull()
    expect(live.isSet('listeners')).toBe(false)
  })

  it.each([
    ['max.connections', '0'],
    ['max.connection.creation.rate', '0'],
    ['max.connections.per.ip', '0'],
    ['max.connections.per.ip.overrides', 'nowhere'],
    ['log.roll.jitter.ms', '-1'],
    ['log.cleaner.threads', '0'],
    ['log.local.retention.ms', '-1'],
    ['group.share.assignment.interval.ms', '15001'],
  ])('ignore %s=%s from an earlier version, and let other configs change', (name, value) => {
    const bench = new Bench()
    const { configs } = bench
    const initial = configs.live.value(name)

    bench.set('', name, value)
    bench.set('', 'log.retention.bytes', '5')

    expect(configs.live.value(name)).toBe(initial)
    expect(configs.live.long('log.retention.bytes')).toBe(5)
    expect([...configs.violations.keys()]).toEqual([name])
    expect(
      configs.validate(new Map([...configs.clusterWide, ['num.io.threads', '7']]), false),
    ).toBeNull()
    expect(configs.validate(new Map(), false)).toBeNull()
  })

  it('are described with all their sources', () => {
    const bench = new Bench()
    bench.set('', 'num.io.threads', '7')
    bench.set('1', 'num.io.threads', '8')
    const synonym = (value: string, source: number) => ({ name: 'num.io.threads', value, source })
    expect(bench.described('num.io.threads')).toMatchObject({
      value: '8',
      readOnly: false,
      configSource: 2,
      synonyms: [synonym('8', 2), synonym('7', 3), synonym('6', 4), synonym('8', 5)],
    })
    expect(bench.described('node.id')).toMatchObject({ readOnly: true, configSource: 4 })
    expect(describeClusterDefault(bench.configs)).toMatchObject([
      { name: 'num.io.threads', value: '7', configSource: 3, synonyms: [synonym('7', 3)] },
    ])
  })

  it.each([
    'leader.replication.throttled.rate',
    'follower.replication.throttled.rate',
    'replica.alter.log.dirs.io.max.bytes.per.second',
  ])('show %s while it is set, and reject an invalid rate', (name) => {
    const bench = new Bench()
    const writable = { name, isSensitive: false, readOnly: false, configType: 5 }
    bench.set('', name, '456')
    bench.set('1', name, '123')
    expect(bench.described(name)).toMatchObject({ ...writable, value: '123', configSource: 2 })
    expect(describeClusterDefault(bench.configs)).toMatchObject([{ ...writable, value: '456' }])
    for (const resource of ['', '1']) bench.set(resource, name, null)
    expect(bench.described(name)).toBeUndefined()
    const validate = (value: string) => bench.configs.validate(new Map([[name, value]]), false)
    expect(['0', '-1', '1MB'].map(validate)).toEqual([
      null,
      `Invalid value -1 for configuration ${name}: Value must be at least 0`,
      `Invalid value 1MB for configuration ${name}: Not a number of type LONG`,
    ])
  })

  it.each([
    ['listener.name.x.', 'max.connections', '2147483647'],
    ['listener.name.x.plain.', 'connections.max.reauth.ms', '0'],
  ])('show %s%s with the config that it overrides', (prefix, base, fallback) => {
    const bench = new Bench()
    const name = prefix + base
    bench.set('1', name, '50')
    expect(bench.described(name)).toMatchObject({
      value: '50',
      readOnly: true,
      synonyms: [
        { name, value: '50', source: 2 },
        { name: base, value: fallback, source: 5 },
      ],
    })
  })

  it('never reveal a password or an unknown config', () => {
    const bench = new Bench()
    bench.set('1', 'listener.name.x.ssl.keystore.password', 'secret')
    bench.set('1', 'foo.bar', 'secret')
    for (const [name, configType] of [
      ['listener.name.x.ssl.keystore.password', 9],
      ['foo.bar', 0],
    ] as const) {
      expect(bench.described(name)).toMatchObject({
        value: null,
        isSensitive: true,
        configSource: 2,
        readOnly: true,
        configType,
        synonyms: [{ name, value: null, source: 2 }],
      })
    }
  })
})

describe('a change of broker configs', () => {
  const dynamic = (problem: string) =>
    `Invalid value org.apache.kafka.common.config.ConfigException: ${problem} for configuration Invalid dynamic configuration`

  it.each([
    ['1', { 'broker.rack': 'x' }, 'Cannot update these configs dynamically: [broker.rack]'],
    [
      '1',
      { 'ssl.keystore.password': 'x' },
      'These security configs can be dynamically updated only per-listener using the listener prefix: [ssl.keystore.password]',
    ],
    [
      '',
      { listeners: 'PLAINTEXT://:1' },
      'Cannot update these configs at default cluster level, broker id must be specified: [listeners]',
    ],
    [
      '1',
      { 'num.io.threads': 'abc' },
      'Invalid value abc for configuration num.io.threads: Not a number of type INT',
    ],
    [
      '1',
      { 'num.io.threads': '13' },
      dynamic(
        'Dynamic thread count update validation failed for num.io.threads=13, value should not be greater than double the current value 6',
      ),
    ],
    [
      '1',
      { 'num.io.threads': '2' },
      dynamic(
        'Dynamic thread count update validation failed for num.io.threads=2, value should be at least half the current value 6',
      ),
    ],
    [
      '1',
      { 'log.cleaner.threads': '3' },
      dynamic('Log cleaner threads cannot be increased to more than double the current value 1'),
    ],
    [
      '1',
      { 'log.roll.ms': '0' },
      'requirement failed: log.roll.ms must be greater than or equal to 1',
    ],
    [
      '1',
      { 'log.retention.ms': '0' },
      'requirement failed: log.retention.ms must be unlimited (-1) or, greater than or equal to 1',
    ],
    [
      '1',
      { 'log.cleaner.dedupe.buffer.size': '1000' },
      'requirement failed: log.cleaner.dedupe.buffer.size must be at least 1MB per cleaner thread.',
    ],
    ['', { 'max.connections': '0' }, dynamic('Invalid max.connections 0')],
    [
      '1',
      { 'max.connection.creation.rate': '0' },
      dynamic('Invalid max.connection.creation.rate 0'),
    ],
    ['1', { 'listener.name.plaintext.max.connections': '0' }, dynamic('Invalid max.connections 0')],
    [
      '1',
      { 'max.connections.per.ip': '0' },
      'requirement failed: max.connections.per.ip can be set to zero only if max.connections.per.ip.overrides property is set.',
    ],
    [
      '1',
      { 'max.connections.per.ip.overrides': 'a b:1' },
      'max.connections.per.ip.overrides contains invalid addresses : a b',
    ],
    [
      '1',
      { 'max.connections.per.ip.overrides': '127.0.0.1:1.5' },
      `Error parsing configuration property 'max.connections.per.ip.overrides': expected ADDRESS:COUNT, not "127.0.0.1:1.5"`,
    ],
    [
      '',
      { 'log.roll.jitter.ms': '-1' },
      'requirement failed: log.roll.jitter.ms must be greater than or equal to 0',
    ],
    [
      '',
      { 'log.cleaner.threads': '0' },
      'requirement failed: log.cleaner.threads must be greater than or equal to 1',
    ],
    [
      '',
      { 'log.local.retention.ms': '-1' },
      dynamic(
        'Invalid value -1 for configuration log.local.retention.ms: Value must not be -1 as log.retention.ms value is set as 604800000.',
      ),
    ],
    [
      '',
      { 'log.retention.ms': '100', 'log.remote.copy.lag.ms': '200' },
      dynamic(
        'Invalid value 200 for configuration log.remote.copy.lag.ms: Value must not exceed log.local.retention.ms (effective value: 100)',
      ),
    ],
    [
      '1',
      { 'log.retention.bytes': '100', 'log.local.retention.bytes': '200' },
      dynamic(
        'Invalid value 200 for configuration log.local.retention.bytes: Value must not be more than log.retention.bytes property value: 100',
      ),
    ],
    [
      '',
      { 'group.consumer.assignment.interval.ms': '15001' },
      'group.consumer.assignment.interval.ms must be less than or equal to group.consumer.max.assignment.interval.ms',
    ],
    [
      '1',
      { 'remote.log.reader.threads': '21' },
      dynamic(
        'Dynamic thread count update validation failed for remote.log.reader.threads=21, value should not be greater than double the current value 10',
      ),
    ],
    [
      '1',
      { 'listener.name.plaintext.num.network.threads': '100' },
      dynamic(
        'Dynamic thread count update validation failed for num.network.threads=100, value should not be greater than double the current value 3',
      ),
    ],
  ])('of "%s" is rejected: %j', (name, values, problem) => {
    const { configs } = new Bench()
    expect(configs.validate(new Map(Object.entries(values)), name !== '')).toBe(problem)
  })

  it.each([
    ['1', { 'num.io.threads': '12', 'log.retention.ms': '-1' }],
    ['1', { 'listener.name.x.ssl.keystore.password': 'x', listeners: 'PLAINTEXT://:1' }],
    ['', { 'foo.bar': 'x', 'log.cleanup.policy': 'compact' }],
    ['1', { 'max.connections.per.ip': '0', 'max.connections.per.ip.overrides': '::1:2,' }],
    ['1', { 'listener.name.other.max.connections': '0' }],
    ['', { 'log.retention.ms': '-1', 'log.local.retention.ms': '-1' }],
  ])('of "%s" is accepted: %j', (name, values) => {
    const { configs } = new Bench()
    expect(configs.validate(new Map(Object.entries(values)), name !== '')).toBeNull()
  })

  it('is rejected if it removes the overrides that a limit of zero needs', () => {
    const bench = new Bench()
    bench.set('', 'max.connections.per.ip.overrides', '127.0.0.1:5')
    bench.set('1', 'max.connections.per.ip', '0')

    expect(bench.configs.live.int('max.connections.per.ip')).toBe(0)
    expect(bench.configs.validate(new Map(), false)).toMatch(/can be set to zero only if/)
  })

  it.each([
    ['num.replica.fetchers', '0'],
    ['compression.type', 'brotli'],
  ])('to %s=%s is rejected by Kafka 2.8, which declares no range', (name, value) => {
    const configs = new BrokerConfigs({ ...NODE, 'kafkette.protocol.version': '2.8' })
    expect(configs.validate(new Map([[name, value]]), true)).toContain(name)
  })

  it('is allowed for exactly the dynamic configs', () => {
    const names = [...brokerConfigDef.keys.keys()]
    const canChange = (name: string) => isDynamic(name, Release.of(null))
    expect(names.filter(canChange).length).toBe(107)
    expect(['log.retention.hours', 'num.partitions', 'fetch.max.bytes'].some(canChange)).toBe(false)
  })
})

describe('cordoned log directories', () => {
  const problemWith = (value: string) =>
    new BrokerConfigs({ ...NODE, 'log.dirs': '/a,/b' }).validate(
      new Map([['cordoned.log.dirs', value]]),
      true,
    )

  it('are some of log.dirs, or all of them', () => {
    for (const value of ['', '/a', '/b,/a', '*']) expect(problemWith(value)).toBeNull()
    expect(problemWith('*,/a')).toBe(
      'requirement failed: When cordoned.log.dirs is set to *, it must not contain other values',
    )
    expect(problemWith('/nowhere')).toBe(
      'requirement failed: All entries in cordoned.log.dirs must be present in log.dirs or log.dir. ' +
        'Missing entries : /nowhere',
    )
  })
})
