// A reassignment under load loses no acknowledged record, even if a broker crashes or the partition
// is moved back. Removed replicas delete their logs.
import { describe, expect, it } from 'vitest'
import { ClientConnection } from '../../../src/client/network/connection.ts'
import { assert, present } from '../../../src/base/assert.ts'
import { alterPartitionReassignmentsApi } from '../../../src/wire/messages/45-alter-partition-reassignments.ts'
import { listPartitionReassignmentsApi } from '../../../src/wire/messages/46-list-partition-reassignments.ts'
import type { Api, Input } from '../../../src/wire/schema.ts'
import { SimClient } from '../../support/sim/sim-client.ts'
import { SimCluster } from '../../support/sim/sim-cluster.ts'
import { itSampled } from '../../support/tiers/long-tests.ts'

const TOPIC = 'orders'
const RECORDS = 80

class Move {
  readonly cluster: SimCluster
  readonly client: SimClient
  readonly #connection: ClientConnection

  constructor(seed: number) {
    this.cluster = new SimCluster({ seed, brokers: 4 })
    assert(this.cluster.waitReady(), 'the simulated cluster got stuck')
    const { ports } = this.cluster.world.node('client')
    this.client = new SimClient(ports, this.cluster.bootstrap())
    const address = present(this.cluster.bootstrap()[0], 'an address')
    const { network, clock } = ports
    this.#connection = new ClientConnection({ network, clock, address, clientId: 'mover' })
    this.client.createTopic(TOPIC, 1, () => {})
    this.until('the topic', () => (this.partition()?.leader ?? -1) !== -1)
    const produce = (index: number): void => {
      if (index < RECORDS) this.client.produce(TOPIC, 0, `v${index}`, () => produce(index + 1))
    }
    this.client.refresh(() => produce(0))
  }

  /** The partition's metadata on the first running broker. */
  partition() {
    const id = [1, 2, 3, 4].find((each) => this.cluster.nodes[each - 1]!.isUp)!
    return this.cluster.view(id).image.partition(TOPIC, 0)
  }

  get replicas(): readonly number[] {
    return this.partition()?.replicas ?? []
  }

  hosts(): readonly number[] {
    return [1, 2, 3, 4].filter((id) => this.cluster.nodes[id - 1]!.ports.disk.exists(`${TOPIC}-0`))
  }

  until(what: string, predicate: () => boolean): void {
    assert(this.cluster.world.runUntil(predicate, 60_000), `${what} within a minute`)
  }

  request<Req, Res>(api: Api<Req, Res>, version: number, body: Input<Req>): Res {
    let result: Res | null = null
    this.#connection.request(api, version, body, 30_000, (error, response) => {
      assert(error === null, String(error))
      result = response
    })
    this.until(api.name, () => result !== null)
    return present<Res>(result, 'the response')
  }

  to(replicas: number[] | null): void {
    const partitions = [{ partitionIndex: 0, replicas }]
    const body = { topics: [{ name: TOPIC, partitions }] }
    const { responses } = this.request(alterPartitionReassignmentsApi, 1, body)
    expect(responses[0]!.partitions[0]).toMatchObject({ errorCode: 0 })
  }

  isMoving(): boolean {
    const { topics } = this.request(listPartitionReassignmentsApi, 0, { topics: null })
    return topics.length > 0
  }

  /** The acknowledged records that the current leader does not have. */
  missing(): readonly string[] {
    this.until('all records', () => this.client.acked.length === RECORDS)
    let values: readonly string[] | null = null
    this.client.refresh(() => {
      this.client.readAll(TOPIC, 0, (found) => {
        values = found
      })
    })
    this.until('the log', () => values !== null)
    return this.client.acked.filter((value) => values?.includes(value) !== true)
  }
}

/** The broker without a replica, and the brokers with one, leader first. */
function roles(move: Move): { readonly spare: number; readonly holders: readonly number[] } {
  const { leader = -1 } = move.partition() ?? {}
  const others = move.replicas.filter((id) => id !== leader)
  const spare = [1, 2, 3, 4].find((id) => !move.replicas.includes(id))!
  return { spare, holders: [leader, ...others] }
}

describe('a reassignment in simulation', () => {
  itSampled([1, 2, 3])('moves a partition away from its leader under load, seed %i', (seed) => {
    const move = new Move(seed)
    const { spare, holders } = roles(move)
    const target = [spare, ...holders.slice(1, 2)]
    move.until('some records', () => move.client.acked.length > 20)
    move.to(target)
    move.until('the end of the move', () => move.replicas.length === target.length)
    expect(move.replicas).toEqual(target)
    expect(move.isMoving()).toBe(false)
    expect(move.missing()).toEqual([])
    const sorted = target.toSorted((a, b) => a - b)
    move.until('the old logs to go', () => move.hosts().join() === sorted.join())
  })

  itSampled([4, 5, 6])(
    'waits for a new replica that crashes while it catches up, seed %i',
    (seed) => {
      const move = new Move(seed)
      const { spare, holders } = roles(move)
      move.until('some records', () => move.client.acked.length > 20)
      move.cluster.crash(spare, { losesUnsynced: true })
      const target = [spare, ...holders.slice(0, 1)]
      move.to(target)
      move.until('all records', () => move.client.acked.length === RECORDS)
      expect(move.replicas).toHaveLength(4)
      move.cluster.restart(spare)
      move.until('the end of the move', () => move.replicas.length === target.length)
      expect(move.missing()).toEqual([])
    },
  )

  it('can be cancelled while the new replica is down', () => {
    const move = new Move(7)
    const { spare, holders } = roles(move)
    const before = move.replicas
    move.cluster.crash(spare)
    move.to([spare, ...holders.slice(0, 1)])
    expect(move.replicas).toHaveLength(4)
    move.to(null)
    move.until('the replicas of before', () => move.replicas.join() === before.join())
    expect(move.isMoving()).toBe(false)
    expect(move.missing()).toEqual([])
  })
})
