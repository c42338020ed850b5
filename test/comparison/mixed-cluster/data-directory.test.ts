// One node alternates between the implementations on one data directory. It has no replica to fetch
// from, so it cannot hide a record that it loses when it starts.
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  kafketteDistribution,
  type Distribution,
} from '../../../fixture/launch/process/distribution.ts'
import { KafkaServer } from '../../../fixture/launch/process/kafka-server.ts'
import { HOST, serverProperties } from '../../../fixture/launch/process/properties.ts'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { createClient, type Client } from '../../../src/client/index.ts'
import { contentOf, removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { newClusterId } from '../../../src/real/node-random.ts'
import { until } from '../../../src/real/until.ts'
import { findKafka } from '../find-kafka.ts'
import { TIMEOUT_MS } from './mixed-cluster.ts'

const TOPIC = 'orders'
const PARTITION = { topic: TOPIC, partition: 0 }
const WAIT = { timeoutMs: TIMEOUT_MS, intervalMs: 100 }
const PROPERTIES = {
  'auto.create.topics.enable': 'false',
  'broker.heartbeat.interval.ms': '500',
  'broker.session.timeout.ms': '3000',
  'log.cleaner.backoff.ms': '100',
}

const kafka = await findKafka()
const kafkette = kafketteDistribution()

async function createNode() {
  const directory = temporaryDirectory()
  onTestFinished(() => removeDirectory(directory))

  const logDir = join(directory, 'data')
  const port = await findFreePort(HOST)
  const controllerPort = await findFreePort(HOST)
  const properties = serverProperties(
    { id: 1, port, controllerPort, logDirs: [logDir] },
    { brokers: 1, voters: [{ id: 1, port: controllerPort }], properties: PROPERTIES },
  )
  const options = { clusterId: newClusterId(), id: 1, port, logDir, properties }

  /** Starts the node, runs `action`, and stops the node with `signal`. */
  async function run<T>(
    distribution: Distribution,
    signal: 'SIGKILL' | 'SIGTERM',
    action: (client: Client) => Promise<T>,
  ): Promise<T> {
    const server = new KafkaServer({ ...options, distribution })
    await server.format()
    await using process = server.launch()
    await process.waitUntil('start', async () => (await server.liveBrokerIds()).length > 0, WAIT)

    const client = createClient({ bootstrapServers: `${HOST}:${port}`, ports: realPorts() })
    const result = await action(client).finally(() => client.close())
    await process.stop(signal)
    return result
  }

  return { logDir, run }
}

async function write(client: Client, keys: readonly string[], valueBytes = 1): Promise<void> {
  const producer = client.producer()
  for (const key of keys) await producer.send({ ...PARTITION, key, value: 'v'.repeat(valueBytes) })
}

async function readKeys(client: Client): Promise<string[]> {
  const consumer = client.consumer({ 'auto.offset.reset': 'earliest' })
  consumer.assign([PARTITION])
  const [end] = (await consumer.endOffsets([PARTITION])).values()

  const keys: string[] = []
  await until({ what: `offset ${end}`, timeoutMs: TIMEOUT_MS }, async () => {
    for (const { key } of await consumer.poll(100)) keys.push(String(key))
    return (await consumer.position(PARTITION)) >= end!
  })
  return keys
}

describe.skipIf(kafka === null)('a shared data directory', { timeout: 3 * TIMEOUT_MS }, () => {
  it('keeps a log that Apache Kafka compacted before it was killed', async () => {
    const node = await createNode()
    const configs = {
      'cleanup.policy': 'compact',
      'segment.bytes': '1048576',
      'min.cleanable.dirty.ratio': '0',
    }

    const keys = await node.run(kafka!, 'SIGKILL', async (client) => {
      await client.admin().createTopics([{ name: TOPIC, assignments: [[1]], configs }])

      // A segment holds two records. Compaction removes the second, which leaves a gap at its end.
      await write(client, ['a', 'x', 'b', 'x', 'c', 'x', 'd'], 400_000)
      const checkpoint = join(node.logDir, 'cleaner-offset-checkpoint')
      await until({ what: 'compaction', timeoutMs: TIMEOUT_MS }, () =>
        contentOf(checkpoint).includes(`${TOPIC} 0 6`),
      )
      return await readKeys(client)
    })
    expect(keys).toEqual(['a', 'b', 'c', 'x', 'd'])

    // The second start shows that the gaps are still accepted after Kafkette's own crash.
    expect(await node.run(kafkette, 'SIGKILL', readKeys)).toEqual(keys)
    expect(await node.run(kafkette, 'SIGKILL', readKeys)).toEqual(keys)
    expect(await node.run(kafka!, 'SIGKILL', readKeys)).toEqual(keys)
  })

  it('keeps a topic that Apache Kafka re-created between two runs of Kafkette', async () => {
    const node = await createNode()
    const topics = [{ name: TOPIC, assignments: [[1]] }]

    await node.run(kafkette, 'SIGTERM', async (client) => {
      await client.admin().createTopics(topics)
      await write(client, ['old', 'old', 'old', 'old'])
      await client.admin().deleteRecords(PARTITION, 3)
    })

    await node.run(kafka!, 'SIGTERM', async (client) => {
      expect(await readKeys(client)).toEqual(['old'])
      await client.admin().deleteTopics([TOPIC])
      await client.admin().createTopics(topics)
      await write(client, ['a', 'b'])
    })

    expect(await node.run(kafkette, 'SIGKILL', readKeys)).toEqual(['a', 'b'])
  })
})
