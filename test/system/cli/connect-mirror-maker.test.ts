import { describe, expect, it } from 'vitest'
import type { Properties } from '../../../fixture/launch/process/properties.ts'
import type { Cluster, StartClusterOptions } from '../../../fixture/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import {
  sendInTransaction,
  testCluster,
  transactionalProducer,
} from '../../support/fixture/fixture-clients.ts'
import { kafkette, type CliProcess } from '../../support/process/cli-process.ts'
import {
  connectionOf,
  ONE_REPLICA,
  propertiesFile,
  valuesUntil,
} from '../../support/process/mirror-files.ts'

interface Pair {
  readonly a: Cluster
  readonly b: Cluster
  readonly file: Properties
}

const FLOW = { clusters: 'A, B', 'A->B.enabled': 'true' }
const FEW_PARTITIONS = { 'offset.storage.partitions': '1', 'status.storage.partitions': '1' }

async function startPair(options: StartClusterOptions = {}): Promise<Pair> {
  const [a, b] = await Promise.all([
    testCluster({ brokers: 1, topics: { orders: { partitions: 1 } }, ...options }),
    testCluster({ brokers: 1, ...options }),
  ])
  const servers = { ...connectionOf(a, 'A.'), ...connectionOf(b, 'B.') }
  return { a, b, file: { ...FLOW, ...ONE_REPLICA, ...FEW_PARTITIONS, ...servers } }
}

function startNode(file: Properties, ...flags: readonly string[]): CliProcess {
  return kafkette('connect-mirror-maker', propertiesFile(file), ...flags)
}

async function configRecords(target: Cluster, key: string): Promise<readonly string[]> {
  const records = await target.read('mm2-configs.A.internal')
  return records.filter((each) => String(each.key) === key).map(({ value }) => String(value))
}

describe('one node', () => {
  it('mirrors, resumes after a restart, and rewrites only a config that has changed', async () => {
    const { a, b, file } = await startPair()
    await a.produce('orders', ['1'])
    await using first = startNode(file, '--metrics-port', '0')
    const [, url = ''] = await first.text(
      /^ready {2}mirroring: A->B {2}heartbeats only: B->A {2}metrics at (\S+)/m,
    )
    await valuesUntil(b, 'A.orders', '1')
    const metrics = await (await fetch(url)).text()
    expect(metrics).toMatch(/^kafka_connect_worker_connector_count\{flow="B->A"\} 3$/m)
    await first.stop()
    expect(await first.end()).toMatchObject({ code: 0, stderr: '' })

    await a.produce('orders', ['2'])
    await using second = startNode(
      { ...file, 'A->B.emit.checkpoints.enabled': 'false' },
      '--clusters',
      'B',
    )
    await second.text(/^ready {2}mirroring: A->B {2}Press/m)
    expect(await valuesUntil(b, 'A.orders', '2')).toEqual(['1', '2'])
    expect((await configRecords(b, 'connector-MirrorCheckpointConnector')).at(-1)).toBe('null')
    await second.stop()
    await using third = startNode({ ...file, 'A->B.emit.checkpoints.enabled': 'false' })
    await third.text(/^ready/m)
    expect(await configRecords(b, 'connector-MirrorSourceConnector')).toHaveLength(2)
  })

  it('connects with mutual TLS and SASL, and keeps provided secrets out of the config topic', async () => {
    const security = { tls: 'mutual', users: { alice: 'hunter2' } } as const
    const { a, b, file } = await startPair({ security })
    const secrets = propertiesFile({ right: 'hunter2', wrong: 'hunter3' })
    const withPassword = (source: string): Properties => ({
      ...file,
      'config.providers': 'file',
      'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
      'A.sasl.jaas.config':
        file['A.sasl.jaas.config']?.replace('hunter2', `\${file:${secrets}:${source}}`) ?? '',
      'B.sasl.jaas.config':
        file['B.sasl.jaas.config']?.replace('hunter2', `\${file:${secrets}:right}`) ?? '',
    })
    await using node = startNode(withPassword('right'), '--log-level', 'debug')
    const rejected = await startNode(withPassword('wrong')).end()
    expect(rejected.code).toBe(2)
    expect(rejected.stderr).toMatch(/Cannot connect to cluster "A" .*Invalid username or password/)
    await a.produce('orders', ['1'])
    await valuesUntil(b, 'A.orders', '1')
    await node.stop()
    const { stdout, stderr } = await node.end()
    const stored = JSON.stringify(
      (await b.read('mm2-configs.A.internal')).map(({ value }) => String(value)),
    )
    expect(stored).toContain(`${secrets}:right`)
    expect(stored + stdout + stderr + rejected.stderr).not.toContain('hunter')
  })

  it('prints a failed task and a misspelled key', async () => {
    const { a, file } = await startPair()
    await a.produce('orders', ['x'.repeat(5000)])
    await using node = startNode({
      ...file,
      'B.producer.max.request.size': '4000',
      'A->B.topic': 'x',
    })
    await node.text(/^error: \[A->B\] MirrorSourceConnector-0: .*max\.request\.size/m, 'stderr')
    await node.stop()
    expect((await node.end()).stderr).toContain(
      'warning: unknown setting "A->B.topic" (did you mean "A->B.topics"?)\n',
    )
  })

  it('runs with the mistakes that Apache runs with, and stops while the target is down', async () => {
    const { a, b, file } = await startPair()
    await a.produce('orders', ['1'])
    await using node = startNode({
      ...file,
      'topics.blacklist': 'orders',
      'B->A.enabled': 'false # passive',
      'C->B.enabled': 'true',
      'replication.policy.separator': '',
      'source.cluster.alias': '',
      'target.cluster.alias': '',
      'checkpoints.topic.replication.factor': '3',
      // Waiting for the final offset commit would outlast the test.
      'task.shutdown.graceful.timeout.ms': '600000',
      'B.offset.flush.timeout.ms': '600000',
    })
    await node.text(/^ready {2}mirroring: A->B {2}invalid: B->A/m)
    await valuesUntil(b, 'orders', '1')
    await b.broker(1).kill()
    await node.stop()
    const { code, stderr } = await node.end()
    expect(code).toBe(0)
    for (const text of [
      'topics.blacklist excludes nothing',
      'A comment needs its own line',
      'unknown cluster alias "C"',
      'IdentityReplicationPolicy',
      'too few for checkpoints.topic.replication.factor=3',
      '[A->B] The shutdown is incomplete, because no broker is reachable',
    ]) {
      expect(stderr).toContain(text)
    }
  })

  it('starts while a cluster is down, and starts the remaining flow when it returns', async () => {
    const { a, b, file } = await startPair()
    await b.admin.createTopics([{ name: 'refunds', partitions: 1 }])
    await b.produce('refunds', ['1'])
    await a.broker(1).stop()
    await using node = startNode({ ...file, 'B->A.enabled': 'true' })
    await node.text(/^warning: .*Cannot reach cluster "A" at \S+ \(.*ECONNREFUSED/m, 'stderr')
    await node.text(/^ready {2}mirroring: A->B {2}waiting for the target: B->A/m)
    await a.broker(1).start()
    expect(await valuesUntil(a, 'B.refunds', '1')).toEqual(['1'])
  })
})

it('two nodes mirror exactly once, also after the leader is killed', async () => {
  const { a, b, file } = await startPair()
  await a.admin.createTopics([{ name: 'refunds', partitions: 1 }])
  const shared = {
    ...file,
    'tasks.max': '2',
    'emit.heartbeats.enabled': 'false',
    'dedicated.mode.enable.internal.rest': 'true',
    listeners: 'http://127.0.0.1:0',
    'A.consumer.isolation.level': 'read_committed',
    'B.exactly.once.source.support': 'enabled',
    'B.session.timeout.ms': '1000',
    'B.heartbeat.interval.ms': '100',
    'B.scheduled.rebalance.max.delay.ms': '0',
  }
  await using leader = startNode(shared)
  const [, url] = await leader.text(/internal REST at (\S+)/)
  await using follower = startNode({ ...shared, groups: 'billing' })
  await follower.text(/is a follower, so its values of groups have no effect/, 'stderr')
  await leader.text(/PUT \/A\/B\/connectors\/MirrorSourceConnector\/fence\S* HTTP\S+ 204/)
  expect((await fetch(`${url}connectors`)).status).toBe(404)
  expect(
    (await fetch(`${url}A/B/connectors/MirrorSourceConnector/fence`, { method: 'PUT' })).status,
  ).toBe(400)

  await (await sendInTransaction(await transactionalProducer(a), 'aborted')).abort()
  const topics = ['orders', 'refunds']
  for (const topic of topics) await a.produce(topic, ['1'])
  for (const topic of topics) await valuesUntil(b, `A.${topic}`, '1')
  leader.kill()
  for (const topic of topics) await a.produce(topic, ['2'])
  for (const topic of topics) expect(await valuesUntil(b, `A.${topic}`, '2')).toEqual(['1', '2'])
  expect((await configRecords(b, 'connector-MirrorSourceConnector')).at(-1)).toContain('billing')
  await follower.stop()
  expect((await follower.end()).code).toBe(0)
})

describe('a failed start', () => {
  it('names an unknown alias', async () => {
    expect(await startNode(FLOW, '--clusters', 'B', 'C').end()).toMatchObject({
      code: 2,
      stderr: 'error: --clusters: unknown cluster alias "C"; clusters lists A, B\n',
    })
  })

  it('names the invalid setting of the only enabled flow', async () => {
    const file = { ...FLOW, 'bootstrap.servers': `127.0.0.1:${await findFreePort()}`, topics: '(' }
    expect(await startNode(file).end()).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/^error: A->B: .*topics/),
    })
  })

  it('names a target that does not respond within admin.timeout.ms', async () => {
    const { file } = await startPair()
    const address = `127.0.0.1:${await findFreePort()}`
    const { code, stderr } = await startNode({
      ...file,
      'B.bootstrap.servers': address,
      'admin.timeout.ms': '300',
    }).end()
    expect(code).toBe(2)
    expect(stderr).toContain(`error: Cannot reach cluster "B" at ${address} (`)
  })

  it('names each impossible replication factor, and creates no topic', async () => {
    const { b, file } = await startPair()
    const factors = { 'replication.factor': '2', 'offset-syncs.topic.replication.factor': '3' }
    const { code, stderr } = await startNode(
      { ...file, ...factors, 'status.storage.replication.factor': '4' },
      '--clusters',
      'B',
    ).end()
    expect({ code, stderr }).toEqual({
      code: 2,
      stderr:
        'error: Cluster "B" has 1 broker, too few for status.storage.replication.factor=4, replication.factor=2. ' +
        'Cluster "A" has 1 broker, too few for offset-syncs.topic.replication.factor=3. ' +
        'Lower these settings, or start more brokers.\n',
    })
    expect(await b.admin.listTopics()).toEqual([])
  })
})
