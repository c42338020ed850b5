// KIP-1209. The messages and exit codes are those of Apache Kafka 4.4.0.
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { startDistributed } from '../../../connect/index.ts'
import { HttpInterWorkerClient, RestServer } from '../../../connect/rest/index.ts'
import { startCluster } from '../../../fixture/index.ts'
import { Admin, ConfigResourceType } from '../../../src/client/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { projectFolder } from '../../support/compose/project-folder.ts'
import { runKafkette } from '../../support/process/command-run.ts'

const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
const TOPICS = {
  'offset.storage.topic': 'offsets',
  'offset.storage.partitions': '2',
  'offset.storage.replication.factor': '1',
  'config.storage.topic': 'configs',
  'config.storage.replication.factor': '1',
  'status.storage.topic': 'statuses',
  'status.storage.replication.factor': '1',
}

function createTopics(properties: Record<string, string>) {
  const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}`)
  const file = join(projectFolder({ 'w.properties': lines.join('\n') }), 'w.properties')
  return runKafkette('connect-internal-topics', 'create', '--worker-config', file)
}

function startWorker(bootstrapServers: string) {
  const workerProperties = {
    ...TOPICS,
    'bootstrap.servers': bootstrapServers,
    'group.id': 'workers',
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    listeners: 'http://127.0.0.1:0',
    'internal.topics.automatic.creation.enable': 'false',
  }
  const client = new HttpInterWorkerClient(workerProperties)
  return startDistributed({ workerProperties, ports, rest: new RestServer(), client })
}

it('a worker without automatic creation needs the topics of connect-internal-topics', async () => {
  await using cleanup = new AsyncDisposableStack()
  const { bootstrapServers } = cleanup.use(
    await startCluster({ properties: { 'auto.create.topics.enable': true } }),
  )
  const connection = { 'bootstrap.servers': bootstrapServers }
  const admin = cleanup.adopt(new Admin(connection, ports), (each) => each.close())

  await expect(startWorker(bootstrapServers)).rejects.toThrow(
    /Topic '\w+' specified via the '\w+.storage.topic' property is missing/,
  )

  const properties = {
    ...TOPICS,
    ...connection,
    'config.storage.partitions': '3',
    'status.storage.cleanup.policy': 'delete',
    'status.storage.segment.ms': '60000',
  }
  const created = await createTopics(properties)
  expect(created.stdout.split('\n').slice(4)).toEqual([
    'Created internal topic: offsets',
    "Ignoring 'config.storage.partitions=3' setting, since config topic partitions is always 1",
    'Created internal topic: configs',
    "Ignoring 'status.storage.cleanup.policy=delete' setting, since compaction is always used",
    'Created internal topic: statuses',
    'Command executed successfully',
    '',
  ])
  const topics = await admin.describeTopics(['offsets', 'configs', 'statuses'])
  expect(topics.map(({ partitions }) => partitions.length)).toEqual([2, 1, 5])
  expect(
    await admin.configs.describe({ type: ConfigResourceType.TOPIC, name: 'statuses' }),
  ).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ name: 'cleanup.policy', value: 'compact' }),
      expect.objectContaining({ name: 'segment.ms', value: '60000' }),
    ]),
  )
  expect(await createTopics(properties)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('Internal topic already exists: configs'),
  })

  const worker = cleanup.adopt(await startWorker(bootstrapServers), (each) => each.stop())
  await fetch(`${worker.url}connectors/own/config`, {
    method: 'PUT',
    headers: { 'Content-Type': 'application/json' },
    body: JSON.stringify({
      'connector.class': 'MockSourceConnector',
      'offsets.storage.topic': 'own',
    }),
  })
  await expect
    .poll(async () => (await fetch(`${worker.url}connectors/own/status`)).text(), {
      timeout: 20_000,
    })
    .toContain("Topic 'own' specified via the 'offsets.storage.topic' property is missing")

  const tooMany = { 'offset.storage.topic': 'other', 'offset.storage.replication.factor': '3' }
  expect(await createTopics({ ...properties, ...tooMany })).toMatchObject({
    code: 3,
    stderr: expect.stringContaining('replication factor of 3 cannot be reached'),
  })
})

it.each([
  [{}, 'Missing required configuration "offset.storage.topic"'],
  [{ ...TOPICS, 'status.storage.topic': ' ' }, "internal topic config: 'status.storage.topic'."],
  [{ ...TOPICS, 'offset.storage.partitions': 'x' }, 'Not a number of type INT'],
])('connect-internal-topics rejects %j', async (properties, message) => {
  expect(await createTopics(properties)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining(message),
  })
})
