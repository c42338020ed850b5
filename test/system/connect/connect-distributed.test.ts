// Worker processes started from Kafka's properties files divide connectors among themselves, and
// take over from a dead worker.
import { appendFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { until } from '../../../src/real/until.ts'
import { ConfigResourceType, createClient } from '../../../src/client/index.ts'
import { startCluster } from '../../../fixture/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { readWithLf } from '../../support/platform.ts'
import { kafkette } from '../../support/process/cli-process.ts'

const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
const root = mkdtempSync(join(tmpdir(), 'kafkette-group-'))
afterAll(() => rmSync(root, { recursive: true }))

function propertiesFile(name: string, bootstrapServers: string, more: string[] = []): string {
  const path = join(root, `${name}.properties`)
  const lines = [
    `bootstrap.servers=${bootstrapServers}`,
    'group.id=connect-cluster',
    'key.converter=org.apache.kafka.connect.json.JsonConverter',
    'value.converter=org.apache.kafka.connect.json.JsonConverter',
    ...['config', 'offset', 'status'].flatMap((each) => [
      `${each}.storage.topic=connect-${each}`,
      `${each}.storage.replication.factor=1`,
    ]),
    'listeners=http://127.0.0.1:0',
    'heartbeat.interval.ms=300',
    'session.timeout.ms=6000',
    'scheduled.rebalance.max.delay.ms=500',
    'offset.flush.interval.ms=300',
    ...more,
  ]
  writeFileSync(path, `${lines.join('\n')}\n`)
  return path
}

describe('kafkette connect-distributed', () => {
  it('takes over the work of a killed worker', async () => {
    await using cluster = await startCluster({
      properties: { 'group.initial.rebalance.delay.ms': '0' },
    })
    const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
    await client.admin().createTopics([{ name: 'lines', partitions: 1 }])
    await client.close()
    const files = ['a', 'b'].map((name) => [propertiesFile(name, cluster.bootstrapServers)])
    const workers = files.map((each) => kafkette('connect-distributed', ...each, '--strict'))
    const urls = await Promise.all(
      workers.map(async (worker) => {
        await worker.text(/ready/)
        return (await worker.text(/REST API at (\S+)\//))[1]
      }),
    )
    const [input, output] = [join(root, 'lines.txt'), join(root, 'lines.sink.txt')]
    const connectors = {
      source: { 'connector.class': 'FileStreamSource', file: input, topic: 'lines' },
      sink: {
        'connector.class': 'FileStreamSink',
        file: output,
        topics: 'lines',
        'consumer.override.session.timeout.ms': '6000',
      },
    }
    appendFileSync(input, 'one\n')
    // Each request goes to a different worker, so one must be forwarded to the leader.
    for (const [at, [name, config]] of Object.entries(connectors).entries()) {
      const response = await fetch(`${urls[at]}/connectors/${name}/config`, {
        method: 'PUT',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify(config),
      })
      expect([response.status, await response.text()]).toEqual([201, expect.any(String)])
    }
    const state = (): string => workers.map(({ output }) => output).join('; ')
    const copied = async (text: string): Promise<void> => {
      const read = (): string => (existsSync(output) ? readWithLf(output) : '')
      await until({ what: text, timeoutMs: 40_000, state }, () => read().endsWith(text))
    }
    await copied('one\n')
    for (const [name, count] of [
      ['connect-config', 1],
      ['connect-offset', 25],
      ['connect-status', 5],
    ] as const) {
      const [topic] = await cluster.admin.topics.describeByMetadata([name])
      expect(topic?.partitions).toHaveLength(count)
      const configs = await cluster.admin.configs.describe({ type: ConfigResourceType.TOPIC, name })
      expect(configs.find((each) => each.name === 'cleanup.policy')?.value).toBe('compact')
    }
    // Only strict mode ignores the older name of topic.prefix, as Debezium does.
    const validation = await fetch(
      `${urls[0]}/connector-plugins/PostgresConnector/config/validate`,
      {
        method: 'PUT',
        headers: { 'Content-Type': 'application/json' },
        body: JSON.stringify({
          'connector.class': 'PostgresConnector',
          'database.server.name': 'a',
        }),
      },
    )
    expect(await validation.text()).toContain(String.raw`configuration \"topic.prefix\"`)
    await workers[0]!.stop('SIGKILL')
    appendFileSync(input, 'two\n')
    await copied('two\n')
    await workers[1]!.stop('SIGTERM')
    expect((await workers[1]!.exited).code).toBe(0)
    expect(workers[1]!.stdout).toContain('stopped')
  })

  it('exits with the same codes as Kafka and a one-line reason', async () => {
    await using cluster = await startCluster()
    const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
    await client.admin().createTopics([{ name: 'kept-for-a-week', partitions: 1 }])
    await client.close()
    const { bootstrapServers } = cluster
    const wrong = propertiesFile('wrong', bootstrapServers, ['connect.protocol=keen'])
    const topic = propertiesFile('topic', bootstrapServers, [
      'status.storage.topic=kept-for-a-week',
    ])
    // The config topic waits for more brokers, while the offset topic is rejected permanently.
    const refused = propertiesFile('refused', bootstrapServers, [
      'config.storage.topic=waiting',
      'config.storage.replication.factor=3',
      'offset.storage.topic=refused',
      'offset.storage.no.such.setting=1',
    ])
    const cases: readonly (readonly [readonly string[], number, string])[] = [
      [[], 1, 'usage: kafkette connect-distributed'],
      [['/no/such/worker.properties'], 2, 'cannot read /no/such/worker.properties'],
      [[wrong], 2, 'connect.protocol'],
      [[refused], 1, 'no.such.setting'],
      [[topic], 1, "is required to have 'cleanup.policy=compact'"],
    ]
    for (const [files, expectedCode, text] of cases) {
      const { code, stderr } = await kafkette('connect-distributed', ...files).end()
      expect([code, stderr]).toEqual([expectedCode, expect.stringContaining(text)])
      expect(stderr).not.toContain('    at ')
    }
  })
})
