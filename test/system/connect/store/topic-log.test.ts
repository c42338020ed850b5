// After each read to the end, a worker has seen exactly the records in the topic.
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { ensureInternalTopic } from '../../../../connect/store/internal-topic.ts'
import {
  internalClientSettings,
  internalConsumerSettings,
  internalProducerSettings,
} from '../../../../connect/store/internal-clients.ts'
import {
  KafkaTopicLog,
  type KafkaTopicLogOptions,
} from '../../../../src/client/topic-log/topic-log.ts'
import { Admin, Producer } from '../../../../src/client/index.ts'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import { NodeClock } from '../../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../../src/real/node-network.ts'
import { NodeRandom } from '../../../../src/real/node-random.ts'

const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
let cluster: Cluster
let admin: Admin
let worker: Record<string, string>

beforeAll(async () => {
  cluster = await startCluster()
  worker = { 'bootstrap.servers': cluster.bootstrapServers, 'group.id': 'g', 'client.id': 'w' }
  admin = new Admin(internalClientSettings('admin', worker, 'shared-admin'), ports)
})
afterAll(async () => {
  await admin.close()
  await cluster.stop()
})

class Log {
  readonly records: string[] = []
  readonly problems: string[] = []
  readonly log: KafkaTopicLog

  constructor(topic: string, partitions: number, more: Partial<KafkaTopicLogOptions> = {}) {
    const described = { name: topic, setting: 'x.topic', contents: 'things', configs: {} }
    this.log = new KafkaTopicLog({
      topic,
      ports,
      admin,
      consumer: internalConsumerSettings(worker, 'x', 'read_committed'),
      producer: internalProducerSettings(worker, 'x'),
      prepare: () =>
        ensureInternalTopic(
          admin,
          ports.clock,
          { ...described, partitions, replicationFactor: 1, isCreatedAutomatically: true },
          1000,
        ),
      Failure: Error,
      onRecord: ({ key, value }) => this.records.push(`${key?.toString()}=${value?.toString()}`),
      onProblem: (message) => this.problems.push(message),
      ...more,
    })
  }
}

describe('a topic as a log', () => {
  it('delivers existing and new records to every reader', async () => {
    const [a, b] = [new Log('shared', 3), new Log('shared', 3)]
    await a.log.start()
    await a.log.send([
      { key: 'k1', value: 'v1' },
      { key: 'k2', value: null },
    ])
    await a.log.readToEnd()
    await b.log.start()
    expect(a.records.toSorted()).toEqual(['k1=v1', 'k2=undefined'])
    expect(b.records.toSorted()).toEqual(a.records.toSorted())
    await b.log.send([{ key: 'k3', value: 'v3', partition: 2 }])
    await a.log.readToEnd()
    expect(a.records.at(-1)).toBe('k3=v3')
    expect(await a.log.partitionCount()).toBe(3)
    await Promise.all([a.log.stop(), b.log.stop()])
    expect([...a.problems, ...b.problems]).toEqual([])
    await expect(a.log.readToEnd()).rejects.toThrow('stopping')
  })

  it('reaches the end only after earlier open transactions complete', async () => {
    const { log, records } = new Log('transactional', 1)
    await log.start()
    const properties = { ...worker, 'group.id': '', 'transactional.id': 'leader' }
    const producer = new Producer(internalClientSettings('producer', properties, 'leader'), ports)
    await producer.initTransactions()
    producer.beginTransaction()
    await producer.send({ topic: 'transactional', key: 'k', value: 'v' })
    const read = log.readToEnd().then(() => records.length)
    await producer.commitTransaction()
    expect(await read).toBe(1)
    await producer.close()
    await log.stop()
  })

  it('rejects a topic that is not compacted, with the same message as Kafka', async () => {
    await admin.createTopics([{ name: 'deleting', partitions: 1 }])
    await expect(new Log('deleting', 1).log.start()).rejects.toThrow(
      "Topic 'deleting' supplied via the 'x.topic' property is required to have 'cleanup.policy=compact' to guarantee consistency and durability of things, but found the topic currently has 'cleanup.policy=delete'.",
    )
  })
})
