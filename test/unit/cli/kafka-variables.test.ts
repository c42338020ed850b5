import { writeFileSync } from 'node:fs'
import { devNull } from 'node:os'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import { loggingFromVariables } from '../../../cli/server/kafka-variables.ts'
import { loadServerSettings } from '../../../cli/server/server-properties.ts'
import { readStartVariables } from '../../../cli/start/start-variables.ts'
import { settingsFromVariables } from '../../../containers/images/variables.ts'
import { formatIfNew } from '../../../fixture/server/auto-format.ts'
import { parseServerProperties } from '../../../fixture/server/server-properties.ts'
import { ServerFolder } from '../../support/process/server-files.ts'

let warnings: string[] = []
const warn = (message: string): void => void warnings.push(message)
beforeEach(() => {
  warnings = []
})

it('maps variables as the apache/kafka image does', () => {
  const env = { KAFKA_A_B__C___D____E: '1', KAFKA_X: 'a \\\n  b\nc\n', KAFKA_OPTS: 'x', HOME: '/' }
  expect(settingsFromVariables(env)).toMatchObject([
    { name: 'a.b_c-d-.e', value: '1' },
    { name: 'x', value: 'a b\nc' },
  ])
})

it('reads log4j levels, and warns about unknown loggers', () => {
  const env = { KAFKA_LOG4J_ROOT_LOGLEVEL: 'OFF', KAFKA_LOG4J_LOGGERS: 'kafka.log=debug, x=INFO' }
  expect(loggingFromVariables(env, undefined, warn)).toEqual({
    logLevel: 'silent',
    properties: { 'kafkette.log.levels': 'kafka.log=DEBUG' },
  })
  expect(warnings).toEqual(['KAFKA_LOG4J_LOGGERS: ignoring the unknown logger "x"'])
  expect(loggingFromVariables(env, 'info', warn).logLevel).toBe('info')
})

describe('server', () => {
  it('prefers overrides to variables, and variables to the file', async () => {
    using folder = new ServerFolder()
    const file = folder.write(1, 0, { 'num.partitions': '2', 'broker.rack': 'a' }).path
    const env = { KAFKA_NUM_PARTITIONS: '5', KAFKA_BROKER_RACK: 'b', KAFKA_NODE_IT: '2' }
    const { properties } = await loadServerSettings(
      { file, env, overrides: ['broker.rack=c'] },
      warn,
    )
    expect(properties).toMatchObject({
      'node.id': '1',
      'num.partitions': '5',
      'broker.rack': 'c',
    })
    expect(warnings).toEqual([
      'unknown setting "node.it" from KAFKA_NODE_IT (did you mean "node.id"?)',
    ])
  })

  it('resolves the variables that name secret files', async () => {
    using folder = new ServerFolder()
    const credentials = join(folder.path, 'credentials')
    writeFileSync(credentials, 'secret\n')
    const env = {
      KAFKA_SSL_KEYSTORE_FILENAME: 'k.p12',
      KAFKA_SSL_KEY_CREDENTIALS: credentials.replaceAll('\\', '\\\\'),
    }
    const { properties } = await loadServerSettings({ file: devNull, env, overrides: [] }, warn)
    expect(properties).toEqual({
      'ssl.keystore.location': '/etc/kafka/secrets/k.p12',
      'ssl.key.password': 'secret',
    })
  })

  it('rejects a file for ZooKeeper mode', async () => {
    const overrides = ['broker.id=7', 'zookeeper.connect=localhost:2181']
    await expect(loadServerSettings({ file: devNull, env: {}, overrides }, warn)).rejects.toThrow(
      /ZooKeeper mode.*node\.id=7/s,
    )
    expect(warnings).toEqual([])
  })

  it("leaves a file as it is despite other images' variables", async () => {
    const env = { KAFKA_CFG_NUM_PARTITIONS: '2', BROKER_ID: '3', KAFKA_CREATE_TOPICS: 'a:1:1' }
    const settings = await loadServerSettings({ file: devNull, env, overrides: [] }, warn)
    expect([settings.properties, settings.topics]).toEqual([{ 'cfg.num.partitions': '2' }, {}])
    expect(warnings.join()).toMatch(/KAFKA_CREATE_TOPICS.*KAFKA_CFG_NUM_PARTITIONS/)
  })

  it('does not format a controller as standalone if it bootstraps from another', () => {
    using folder = new ServerFolder()
    const config = parseServerProperties({
      'node.id': '2',
      'process.roles': 'controller',
      'controller.listener.names': 'CONTROLLER',
      'controller.quorum.bootstrap.servers': 'c1:9093',
      listeners: 'CONTROLLER://c2:9093',
      'log.dirs': folder.path,
    })
    expect(() => formatIfNew(config, null)).toThrow('Cannot format this controller automatically')
  })
})

describe('start', () => {
  const env = { KAFKA_NUM_PARTITIONS: '5', KAFKA_NODE_ID: '3', KAFKA_TOPIC: 'orders' }
  const warned = (): unknown[] => warnings.map((line) => line.split(' ')[0])

  it('applies valid settings and warns about the rest', () => {
    const invalid = { KAFKA_LOG_RETENTION_MS: 'long', CLUSTER_ID: 'prod' }
    expect(readStartVariables({ ...env, ...invalid }, false, warn)).toEqual({
      properties: { 'num.partitions': '5' },
    })
    expect(warned()).toEqual(['KAFKA_NODE_ID', 'KAFKA_TOPIC', ...Object.keys(invalid)])
  })

  it("reads Bitnami's prefix and wurstmeister's topics", () => {
    const given = { KAFKA_CFG_NUM_PARTITIONS: '5', KAFKA_CREATE_TOPICS: 'a:3:2,b:1:3,c:x' }
    expect(readStartVariables(given, false, warn, {}, { brokers: 2 })).toEqual({
      properties: { 'num.partitions': '5' },
      topics: { a: { partitions: 3, replicationFactor: 2 } },
    })
    expect(warnings.join()).toMatch(/"c:x".*"b", which needs --brokers 3/)
    expect(() => readStartVariables({ KAFKA_CFG_LISTENERS: 'SSL://:1' }, false, warn)).toThrow(
      'would weaken security',
    )
  })

  it('leaves the variables to a wrapped command, and warns about broker settings', () => {
    expect(readStartVariables(env, true, warn)).toEqual({ properties: {} })
    expect(warned()).toEqual(['KAFKA_NUM_PARTITIONS', 'KAFKA_NODE_ID'])
  })
})

it('validates the variables of start against the selected release', () => {
  const env = { KAFKA_LOG_SEGMENT_BYTES: '4096' }
  const read = (protocol: string) =>
    readStartVariables(env, false, () => undefined, {}, { protocol }).properties

  expect(read('3.5')).toEqual({ 'log.segment.bytes': '4096' })
  expect(read('4.3')).toEqual({})
})
