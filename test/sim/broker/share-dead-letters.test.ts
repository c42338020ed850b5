// A record whose rejection was persisted reaches the dead letter queue, whichever broker crashes.
import { describe, expect, it } from 'vitest'
import {
  AlterOperation,
  ConfigResourceType,
  createClient,
  type Client,
} from '../../../src/client/index.ts'
import { SimClient } from '../../support/sim/sim-client.ts'
import { SimCluster } from '../../support/sim/sim-cluster.ts'
import { settle, settleFor } from '../../support/sim/sim-promise.ts'
import { itSampled } from '../../support/tiers/long-tests.ts'

const PROPERTIES = {
  'default.replication.factor': '3',
  'offsets.topic.num.partitions': '1',
  'share.coordinator.state.topic.num.partitions': '1',
  'group.share.min.heartbeat.interval.ms': '100',
  'group.share.heartbeat.interval.ms': '300',
  'group.share.delivery.count.limit': '10',
}
const GROUP_CONFIGS = {
  'share.auto.offset.reset': 'earliest',
  'errors.deadletterqueue.topic.name': 'dlq.work',
  'errors.deadletterqueue.copy.record.enable': 'true',
}
const ENABLED = { 'errors.deadletterqueue.group.enable': 'true' }

/** Broker 1 leads `work`, and broker 2 its dead letter topic. A member rejects every record. */
class DeadLetterWorld {
  readonly cluster: SimCluster
  readonly client: Client
  /** The values whose rejection the leader has confirmed. */
  readonly rejected = new Set<string>()
  #produced = 0

  constructor(seed: number, properties: Readonly<Record<string, string>> = {}) {
    this.cluster = new SimCluster({
      seed,
      brokers: 3,
      controllers: 1,
      properties: { ...PROPERTIES, ...properties },
    })
    expect(this.cluster.waitReady()).toBe(true)
    const servers = this.cluster.bootstrap().map(({ host, port }) => `${host}:${port}`)
    const { ports } = this.cluster.world.node('client')
    const timeouts = { 'request.timeout.ms': '2000' }
    this.client = createClient({ bootstrapServers: servers.join(), ports, properties: timeouts })
  }

  /** `replicas` are those of the dead letter topic, which is not created if they are null. */
  async prepare(replicas: readonly number[] | null = [2, 3, 1]): Promise<void> {
    const admin = this.client.admin()
    const queue = replicas && { name: 'dlq.work', assignments: [replicas], configs: ENABLED }
    const topics = [{ name: 'work', assignments: [[1, 3, 2]] }, ...(queue ? [queue] : [])]
    const changes = Object.entries(GROUP_CONFIGS).map(([name, value]) => ({
      name,
      value,
      operation: AlterOperation.SET,
    }))
    await this.run(admin.createTopics(topics))
    await this.run(admin.configs.alter({ type: ConfigResourceType.GROUP, name: 'g' }, changes))
    void this.#rejectAll()
  }

  run<T>(promise: Promise<T>): Promise<T> {
    return settle(this.cluster.world, promise)
  }

  async produce(count: number): Promise<void> {
    const producer = this.client.producer({ 'linger.ms': '0' })
    for (let i = 0; i < count; i += 1) {
      await this.run(producer.send({ topic: 'work', key: null, value: `v${this.#produced++}` }))
    }
    await this.run(producer.close())
  }

  async untilRejected(): Promise<void> {
    for (let ms = 0; ms < 60_000 && this.rejected.size < this.#produced; ms += 100) {
      await settleFor(this.cluster.world, 100)
    }
    expect(this.rejected.size).toBe(this.#produced)
  }

  async lag(): Promise<number | null> {
    const [offsets] = await this.run(this.client.admin().shareGroups.offsets('g'))
    return offsets?.lag ?? null
  }

  async untilArchived(): Promise<void> {
    for (let ms = 0; ms < 90_000 && (await this.lag()) !== 0; ms += 1000) {
      await settleFor(this.cluster.world, 1000)
    }
    expect(await this.lag()).toBe(0)
  }

  deadLetters(): Promise<readonly string[]> {
    const reader = new SimClient(this.cluster.world.node('reader').ports, this.cluster.bootstrap())
    return this.run(new Promise((resolve) => reader.readAll('dlq.work', 0, resolve)))
  }

  get dropped(): readonly unknown[] {
    const { events } = this.cluster
    return events.filter(({ kind }) => kind === 'group.dead-letters-dropped').map((e) => e.fields)
  }

  async #rejectAll(): Promise<void> {
    const consumer = this.client.shareConsumer({
      'group.id': 'g',
      'fetch.max.wait.ms': '100',
      'share.acknowledgement.mode': 'explicit',
    })
    consumer.onAcknowledged(({ offsets, error }) => {
      if (error === null) for (const offset of offsets) this.rejected.add(`v${offset}`)
    })
    consumer.subscribe(['work'])
    for (;;) for (const record of await consumer.poll(200)) consumer.acknowledge(record, 'reject')
  }
}

describe('the dead letter queue of a share group', () => {
  it('is created on first use, and gets each record once and in order', async () => {
    const world = new DeadLetterWorld(1, {
      'errors.deadletterqueue.auto.create.topics.enable': 'true',
    })
    await world.prepare(null)
    await world.produce(3)
    await world.untilArchived()

    expect(await world.deadLetters()).toEqual(['v0', 'v1', 'v2'])
  })

  it('gets the records that a crashed leader was archiving', async () => {
    const world = new DeadLetterWorld(2)
    await world.prepare([2])
    world.cluster.crash(2)
    await world.produce(3)
    await world.untilRejected()
    expect(await world.lag()).toBe(3)

    world.cluster.crash(1)
    world.cluster.restart(2)
    await settleFor(world.cluster.world, 15_000)
    await world.untilArchived()
    expect(await world.deadLetters()).toEqual(['v0', 'v1', 'v2'])
  })

  it('is given up after a minute without a leader, so that the group can go on', async () => {
    const world = new DeadLetterWorld(3)
    await world.prepare([2])
    world.cluster.crash(2)
    await world.produce(1)
    await world.untilRejected()
    await settleFor(world.cluster.world, 55_000)
    expect([await world.lag(), world.dropped]).toEqual([1, []])

    await world.untilArchived()
    expect(world.dropped).toMatchObject([{ group: 'g', topic: 'work', partition: 0, records: 1 }])
  })

  itSampled([1, 2, 3, 4, 5, 6])('loses no record while brokers crash (seed %i)', async (seed) => {
    const world = new DeadLetterWorld(seed)
    const { cluster } = world
    await world.prepare()
    for (const id of cluster.ids) {
      await world.produce(5)
      await settleFor(cluster.world, 1000)
      await world.produce(5)
      // The crash lands at another step of the last rejection in each run.
      await settleFor(cluster.world, seed * 2)
      cluster.crash(id)
      await world.produce(5)
      cluster.restart(id)
      await settleFor(cluster.world, 5000)
    }
    await world.untilArchived()

    expect(new Set(await world.deadLetters())).toEqual(
      new Set(Array.from({ length: 45 }, (_, offset) => `v${offset}`)),
    )
    expect(world.dropped).toEqual([])
  })

  it('is not used below share.version 2', async () => {
    const world = new DeadLetterWorld(4)
    const admin = world.client.admin()
    await world.run(admin.features.update([{ name: 'share.version', level: 1 }], 'safe-downgrade'))
    await world.prepare()
    await world.produce(3)
    await world.untilArchived()

    expect(await world.deadLetters()).toEqual([])
    const ignored = world.cluster.events.find(({ kind }) => kind === 'config.ignored')
    expect(ignored?.fields).toMatchObject({ name: 'errors.deadletterqueue.topic.name' })
  })

  it('cannot be configured in Kafka 4.3', async () => {
    const world = new DeadLetterWorld(5, { 'kafkette.protocol.version': '4.3' })

    await expect(world.prepare(null)).rejects.toThrow('errors.deadletterqueue.topic.name')
  })
})
