import { Kafka } from 'kafkajs'
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import {
  AlterOperation,
  ConfigResourceType,
  Consumer,
  ShareConsumer,
} from '../../../src/client/index.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'

const LIMIT_BYTES = 190
/** Batches of growing size, so the limit falls in the records, the header and the length field. */
const VALUES = Array.from({ length: 11 }, (_, index) => 'v'.repeat(28 + 10 * index))

let cluster: Cluster

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 3,
    topics: { t: { partitions: 1 } },
    properties: {
      'replica.fetch.max.bytes': LIMIT_BYTES,
      'group.share.min.heartbeat.interval.ms': 100,
      'group.share.heartbeat.interval.ms': 100,
    },
  })
  // Broker 3 catches up through partial batches, which also tests the follower.
  await cluster.broker(3).stop()
  for (const value of VALUES) await cluster.produce('t', [{ value }])
  await cluster.until.isr('t', 0, 2)
  await cluster.broker(3).start()
  await cluster.until.isr('t', 0, 3)
})

afterAll(() => cluster.stop())

describe('Fetch responses that end in a partial batch', () => {
  it.each([
    ['consumer', Consumer, { 'auto.offset.reset': 'earliest' }],
    ['share consumer', ShareConsumer, {}],
  ])('are read once and in order by our %s', async (name, Client, settings) => {
    await cluster.admin.configs.alter({ type: ConfigResourceType.GROUP, name }, [
      { name: 'share.auto.offset.reset', operation: AlterOperation.SET, value: 'earliest' },
    ])
    const consumer = new Client(
      {
        'bootstrap.servers': cluster.bootstrapServers,
        'group.id': name,
        'fetch.max.bytes': String(LIMIT_BYTES),
        ...settings,
      },
      {
        clock: new NodeClock(),
        network: new NodeNetwork(),
        random: new NodeRandom(),
        events: { emit: () => undefined },
      },
    )
    onTestFinished(() => consumer.close())
    consumer.subscribe(['t'])
    const values: string[] = []
    while (values.length < VALUES.length) {
      for (const { value } of await consumer.poll(100)) values.push(String(value))
    }
    expect(values).toEqual(VALUES)
  })

  it('are read once and in order by kafkajs', async () => {
    const consumer = new Kafka(cluster.clientConfig('kafkajs')).consumer({
      groupId: 'kafkajs',
      maxBytesPerPartition: LIMIT_BYTES,
      maxWaitTimeInMs: 50,
    })
    onTestFinished(() => consumer.disconnect())
    await consumer.subscribe({ topic: 't', fromBeginning: true })
    const values: string[] = []
    await consumer.run({
      eachMessage: ({ message }) => Promise.resolve(void values.push(String(message.value))),
    })
    await expect.poll(() => values, { timeout: 20_000 }).toEqual(VALUES)
  })
})
