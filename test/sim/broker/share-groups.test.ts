// While share consumers, leaders and coordinators crash, every record is acknowledged at least
// once, is never acquired by two members at a time, and stays within the delivery limit.
import { describe, expect, it } from 'vitest'
import { dumpOfShareLog } from '../../../broker/index.ts'
import {
  Admin,
  AlterOperation,
  ConfigResourceType,
  KafkaError,
  Producer,
  ShareConsumer,
  type AcknowledgeType,
  type ShareRecord,
} from '../../../src/client/index.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { settle, settleFor } from '../../support/sim/sim-promise.ts'
import { SimClient } from '../../support/sim/sim-client.ts'
import { SimCluster } from '../../support/sim/sim-cluster.ts'
import { itSampled, LONG } from '../../support/tiers/long-tests.ts'

const PARTITIONS = 2
const DELIVERY_LIMIT = 5
const LOCK_MS = 1000
const PROPERTIES = {
  'share.coordinator.state.topic.num.partitions': '2',
  'group.share.min.record.lock.duration.ms': String(LOCK_MS),
  'group.share.record.lock.duration.ms': String(LOCK_MS),
  'group.share.delivery.count.limit': String(DELIVERY_LIMIT),
  'group.share.min.heartbeat.interval.ms': '100',
  'group.share.heartbeat.interval.ms': '300',
  'group.share.min.session.timeout.ms': '1000',
  'group.share.session.timeout.ms': '2000',
  'group.share.initialize.retry.interval.ms': '500',
  'share.coordinator.snapshot.update.records.per.snapshot': '10',
}

const REJECTIONS: ReadonlySet<number> = new Set([
  ErrorCode.SHARE_SESSION_NOT_FOUND,
  ErrorCode.INVALID_SHARE_SESSION_EPOCH,
  ErrorCode.INVALID_RECORD_STATE,
])

/** A member's acquisition lock on a record. */
interface Hold {
  readonly member: string
  readonly leaderEpoch: number
  readonly untilMs: number
}

/** Three brokers, a topic, and share consumers that record their deliveries. */
class ShareWorld {
  readonly cluster: SimCluster
  /** Values whose acknowledgement succeeded, or may have succeeded with a lost response. */
  readonly accepted = new Set<string>()
  readonly deliveries = new Map<string, number>()
  readonly problems: string[] = []
  readonly #bootstrap: string
  readonly #holds = new Map<string, Hold>()
  #isOver = false

  constructor(seed: number) {
    this.cluster = new SimCluster({ seed, brokers: 3, properties: PROPERTIES })
    expect(this.cluster.waitReady()).toBe(true)
    this.#bootstrap = this.cluster
      .bootstrap()
      .map(({ host, port }) => `${host}:${port}`)
      .join(',')
  }

  async prepare(): Promise<void> {
    const { world } = this.cluster
    const client = new SimClient(world.node('maker').ports, this.cluster.bootstrap())
    let isCreated = false
    client.createTopic('foo', PARTITIONS, () => (isCreated = true))
    expect(world.runUntil(() => isCreated, 20_000)).toBe(true)
    const admin = this.#admin()
    const value = 'earliest'
    await settle(
      world,
      admin.configs.alter({ type: ConfigResourceType.GROUP, name: 'g' }, [
        { name: 'share.auto.offset.reset', operation: AlterOperation.SET, value },
      ]),
    )
    await settle(world, admin.close())
  }

  async produce(from: number, count: number): Promise<void> {
    const { world } = this.cluster
    const producer = new Producer(
      { 'bootstrap.servers': this.#bootstrap, 'linger.ms': '0' },
      world.node(`producer${from}`).ports,
    )
    for (let i = from; i < from + count; i += 1) {
      const value = Buffer.from(`v${i}`)
      await settle(
        world,
        producer.send({ topic: 'foo', partition: i % PARTITIONS, key: null, value }),
      )
    }
    await settle(world, producer.close())
  }

  /** Consumes until the test ends or the consumer's node crashes. */
  async consume(
    name: string,
    verdict: (record: ShareRecord) => AcknowledgeType = () => 'accept',
  ): Promise<void> {
    const { world } = this.cluster
    const { ports } = world.node(name)
    const consumer = new ShareConsumer(
      {
        'bootstrap.servers': this.#bootstrap,
        'group.id': 'g',
        'max.poll.records': '5',
        'fetch.max.wait.ms': '100',
        'request.timeout.ms': '2000',
        'share.acknowledgement.mode': 'explicit',
        'share.acquire.mode': 'record_limit',
      },
      ports,
    )
    const values = new Map<string, string>()
    consumer.onAcknowledged(({ topic, partition, offsets, error }) => {
      for (const offset of offsets) {
        const key = `${topic}-${partition}@${offset}`
        if (this.#holds.get(key)?.member === name) this.#holds.delete(key)
        const value = values.get(key)
        if (value !== undefined && !isWithoutEffect(error)) this.accepted.add(value)
      }
    })
    consumer.subscribe(['foo'])
    while (!this.#isOver) {
      for (const record of await consumer.poll(200)) {
        this.#note(name, record)
        const type = verdict(record)
        if (type === 'accept') values.set(keyOf(record), String(record.value))
        consumer.acknowledge(record, type)
      }
    }
    await consumer.close()
  }

  /** Crashes a consumer. The broker releases its records when it sees the connection close. */
  kill(name: string): void {
    this.cluster.world.node(name).crash()
    for (const [key, hold] of this.#holds) if (hold.member === name) this.#holds.delete(key)
  }

  /** Waits until the group has processed all records. */
  async untilDone(limitMs = 60_000): Promise<void> {
    const { world } = this.cluster
    const admin = this.#admin()
    let lags: readonly (number | null)[] = []
    for (let ms = 0; ms < limitMs && !isDone(lags); ms += 500) {
      await settleFor(world, 500)
      lags = (await settle(world, admin.shareGroups.offsets('g'))).map(({ lag }) => lag)
    }
    await settle(world, admin.close())
    expect(lags).toEqual(Array(PARTITIONS).fill(0))
  }

  async end(acceptedCount: number): Promise<void> {
    this.#isOver = true
    await settleFor(this.cluster.world, 3000)
    expect(this.problems).toEqual([])
    expect(this.accepted.size).toBe(acceptedCount)
    expect(Math.max(...this.deliveries.values())).toBeLessThanOrEqual(DELIVERY_LIMIT)
  }

  /** Checks that each share coordinator's state equals a replay of its log. */
  checkDumps(): number {
    let checked = 0
    for (const id of this.cluster.ids.filter((each) => this.cluster.isReady(each))) {
      const view = this.cluster.view(id)
      for (const shard of view.shareShards()) {
        const { log } = view.partition(`__share_group_state-${shard.partition}`)!
        expect(shard.dump()).toBe(dumpOfShareLog(log, log.logEndOffset))
        checked += 1
      }
    }
    return checked
  }

  #admin(): Admin {
    const { ports } = this.cluster.world.node('admin')
    return new Admin({ 'bootstrap.servers': this.#bootstrap }, ports)
  }

  #note(member: string, record: ShareRecord): void {
    const key = keyOf(record)
    const nowMs = this.cluster.world.scheduler.nowUs / 1000
    const leaderEpoch = this.#leaderEpoch(record.partition)
    const hold = this.#holds.get(key)
    const isHeld = hold !== undefined && hold.leaderEpoch === leaderEpoch && hold.untilMs > nowMs
    if (isHeld && hold.member !== member) {
      this.problems.push(`${key} is held by ${hold.member} and given to ${member}`)
    }
    this.#holds.set(key, { member, leaderEpoch, untilMs: nowMs + LOCK_MS / 2 })
    this.deliveries.set(key, Math.max(this.deliveries.get(key) ?? 0, record.deliveryCount))
  }

  #leaderEpoch(partition: number): number {
    const epochs = this.cluster.ids
      .filter((id) => this.cluster.isReady(id))
      .map((id) => this.cluster.view(id).image.partition('foo', partition)?.leaderEpoch ?? -1)
    return Math.max(...epochs)
  }
}

function isDone(lags: readonly (number | null)[]): boolean {
  return lags.length === PARTITIONS && lags.every((lag) => lag === 0)
}

/** Whether the leader rejected the acknowledgement or never received it. */
function isWithoutEffect(error: Error | null): boolean {
  return error instanceof KafkaError && REJECTIONS.has(error.errorCode)
}

function keyOf({ topic, partition, offset }: ShareRecord): string {
  return `${topic}-${partition}@${offset}`
}

describe('share groups in simulation', () => {
  it('deliver every record once without faults', LONG, async () => {
    const shares = new ShareWorld(1)
    await shares.prepare()
    await shares.produce(0, 20)
    for (const name of ['m1', 'm2', 'm3']) void shares.consume(name)
    await shares.produce(20, 40)
    await shares.untilDone()
    await shares.end(60)
    expect(new Set(shares.deliveries.values())).toEqual(new Set([1]))
    expect(shares.checkDumps()).toBe(2)
  })

  itSampled([1, 2])(
    'redeliver the records of killed members to other members (seed %i)',
    async (seed) => {
      const shares = new ShareWorld(seed)
      await shares.prepare()
      for (const name of ['m1', 'm2', 'm3', 'm4']) void shares.consume(name)
      await shares.produce(0, 30)
      shares.kill('m1')
      await shares.produce(30, 30)
      shares.kill('m2')
      await shares.produce(60, 30)
      shares.kill('m3')
      await shares.produce(90, 10)
      await shares.untilDone()
      await shares.end(100)
      expect(shares.checkDumps()).toBe(2)
    },
  )

  itSampled([1, 2, 3, 4])(
    'lose no record and no state when leaders and coordinators crash (seed %i)',
    async (seed) => {
      const shares = new ShareWorld(seed)
      const { cluster } = shares
      await shares.prepare()
      for (const name of ['m1', 'm2', 'm3']) void shares.consume(name)
      for (const id of cluster.ids) {
        await shares.produce(id * 100, 20)
        cluster.crash(id)
        await shares.produce(id * 100 + 20, 20)
        cluster.restart(id)
        await settleFor(cluster.world, 3000)
      }
      await shares.untilDone()
      await shares.end(120)
      expect(shares.checkDumps()).toBe(2)
    },
  )

  it('stop delivering a record at the delivery limit', async () => {
    const shares = new ShareWorld(7)
    await shares.prepare()
    void shares.consume('m1', (record) => (String(record.value) === 'v3' ? 'release' : 'accept'))
    await shares.produce(0, 10)
    await shares.untilDone()
    await shares.end(9)
    const counts = [...shares.deliveries.values()].toSorted((a, b) => a - b)
    expect(counts).toEqual([...Array(9).fill(1), DELIVERY_LIMIT])
  })
})
