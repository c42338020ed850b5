// Replication passes over idle partitions, without delaying a write or losing a record.
import { expect, it } from 'vitest'
import type { Partition } from '../../../broker/replica/partition.ts'
import { SimClient } from '../../support/sim/sim-client.ts'
import { SimCluster } from '../../support/sim/sim-cluster.ts'

const TOPIC = 'orders'

class Writes {
  readonly cluster: SimCluster
  readonly client: SimClient
  readonly #partitions: number

  constructor(partitions: number, properties: Record<string, string> = {}) {
    this.#partitions = partitions
    this.cluster = new SimCluster({ seed: 1, brokers: 3, properties })
    expect(this.cluster.waitReady()).toBe(true)

    this.client = new SimClient(this.cluster.world.node('client').ports, this.cluster.bootstrap())
    this.client.createTopic(TOPIC, partitions, () => {})
    this.until(() => this.replicas().length === 3 * partitions)
    this.until(() => this.replicas().every((each) => each.isLeader || each.hasCaughtUp))
  }

  replicas(): Partition[] {
    return this.cluster.ids.flatMap((id) => this.cluster.view(id).partitions())
  }

  /** Writes to every partition in turn. */
  start(): void {
    const produce = (index: number): void => {
      if (index < this.#partitions) this.client.produce(TOPIC, index, 'v', () => produce(index + 1))
    }
    this.client.refresh(() => produce(0))
  }

  until(predicate: () => boolean, limitMs = 120_000): void {
    expect(this.cluster.world.runUntil(predicate, limitMs)).toBe(true)
  }
}

/** Counts how often leaders and followers look at a log while every partition gets one record. */
function countLogVisits(partitions: number): number {
  // A write that missed a waiting fetch would take longer than the limit for all of them.
  const writes = new Writes(partitions, {
    'replica.fetch.wait.max.ms': '20000',
    'replica.lag.time.max.ms': '30000',
    'replica.socket.timeout.ms': '30000',
  })
  let visits = 0
  for (const replica of writes.replicas()) {
    const { log } = replica
    const get = (): typeof log => {
      visits += 1
      return log
    }
    Object.defineProperty(replica, 'log', { get })
  }

  writes.start()
  writes.until(() => writes.client.acked.length === partitions, 10_000)
  return visits
}

it('does about ten times the work for writes to ten times the partitions', () => {
  expect(countLogVisits(600) / countLogVisits(60)).toBeLessThan(13)
})

it('commits every record on every replica although a broker crashes among the writes', () => {
  const writes = new Writes(90)
  writes.start()
  writes.until(() => writes.client.acked.length >= 30)
  writes.cluster.crash(2)
  writes.until(() => writes.client.acked.length >= 60)
  writes.cluster.restart(2)
  writes.until(() => writes.client.acked.length === 90 && writes.cluster.isReady(2))

  const isComplete = ({ log, leaderRole }: Partition): boolean =>
    log.highWatermark > 0 && (leaderRole === null || leaderRole.inSync.committed.size === 3)
  writes.until(() => writes.replicas().every(isComplete))
  expect(writes.replicas()).toHaveLength(270)
})
