// Unmodified kafkajs runs deterministically in the simulation, including through crashes of a
// partition leader and of the client.
import { describe, expect, it } from 'vitest'
import { createKafkajs } from '../../../../../scenarios/campaigns/kafkajs/kafkajs-actor.ts'
import { OperationHistory } from '../../../../../scenarios/simulator/history/history.ts'
import type { KafkajsPlan } from '../../../../../scenarios/simulator/plan/workload-plan.ts'
import { SimClient } from '../../../../support/sim/sim-client.ts'
import { SimCluster } from '../../../../support/sim/sim-cluster.ts'
import { settleFor } from '../../../../support/sim/sim-promise.ts'
import { LONG } from '../../../../support/tiers/long-tests.ts'

const PLAN: KafkajsPlan = {
  kind: 'kafkajs',
  name: 'k',
  topic: 't',
  partitions: [0, 1],
  groupId: 'g',
  members: 2,
  idempotent: true,
  everyMs: 50,
}

async function run(seed: number, plan = PLAN) {
  const cluster = new SimCluster({ seed, brokers: 3 })
  const { world } = cluster
  cluster.waitReady()
  let isCreated = false
  const client = new SimClient(world.node('admin').ports, cluster.bootstrap())
  client.createTopic('t', 2, () => (isCreated = true))
  world.runUntil(() => isCreated, 10_000)
  const history = new OperationHistory(() => world.scheduler.nowMs)
  history.onEntry(({ of, kind, process, operation }) =>
    world.trace.add(world.scheduler.nowUs, process, `history.${kind}`, {
      of,
      text: JSON.stringify(operation),
    }),
  )
  const random = world.random('workload')
  const actor = createKafkajs(plan, { history, bootstrap: cluster.bootstrap(), random })
  actor.start(world.node('k').ports)
  await settleFor(world, 5000)
  cluster.crash(2)
  await settleFor(world, 5000)
  cluster.restart(2)
  world.node('k').crash()
  actor.start(world.node('k').restart())
  await settleFor(world, 10_000)
  actor.stop()
  await settleFor(world, 10_000)
  return { history, hash: world.trace.hash(), pending: actor.pending() }
}

describe('kafkajs in the simulated world', () => {
  it('produces and consumes despite a leader crash and its own, and then stops', async () => {
    const { history, pending } = await run(1)
    const acked = history.entries.filter(
      ({ kind, operation }) => kind === 'ok' && operation.op === 'send',
    )
    const read = new Set(
      history.entries.flatMap(({ operation }) =>
        operation.op === 'poll' ? (operation.records ?? []).map(({ value }) => value) : [],
      ),
    )
    const sends = acked.map(({ operation }) => (operation.op === 'send' ? operation.value : ''))
    expect(sends.some((value) => value.startsWith('k:'))).toBe(true)
    expect(sends.some((value) => value.startsWith('k/2:'))).toBe(true)
    expect(sends.filter((value) => !read.has(value))).toEqual([])
    expect(pending).toBeNull()
  })

  it('has the same trace for the same seed, with other seeds in between', LONG, async () => {
    const first = await run(3)
    const other = await run(4)
    const again = await run(3)
    expect(again.hash).toBe(first.hash)
    expect(other.hash).not.toBe(first.hash)
  })
})
