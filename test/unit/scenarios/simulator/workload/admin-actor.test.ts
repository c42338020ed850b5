// The admin actor records the outcome of its topic operations through controller and client
// crashes, and the factory creates an actor for every kind of plan.
import { describe, expect, it } from 'vitest'
import type {
  KafkajsPlan,
  WorkloadPlan,
} from '../../../../../scenarios/simulator/plan/workload-plan.ts'
import { AdminIncarnation } from '../../../../../scenarios/simulator/workload/admin-actor.ts'
import { createActors } from '../../../../../scenarios/simulator/workload/create-actors.ts'
import { createActor } from '../../../../../scenarios/simulator/workload/workload-actor.ts'
import { ChaosWorld, historyProblems } from '../../../../support/simulator/chaos-world.ts'

describe('admin actor', () => {
  it('creates and deletes topics, and completes every operation', () => {
    const world = new ChaosWorld()
    const admin = createActor(
      { kind: 'admin', name: 'a', everyMs: 100 },
      world.context,
      AdminIncarnation,
    )
    world.start(admin)
    world.cluster.world.runFor(4000)
    world.cluster.crash(world.cluster.controllerId)
    world.cluster.world.runFor(4000)
    world.crashClient(admin)
    world.cluster.world.runFor(4000)
    expect(world.stop(admin)).toBeNull()
    expect(historyProblems(world.history.entries)).toEqual([])
    const created = world.entries('create-topic', 'ok')
    expect(created.length).toBeGreaterThan(10)
    expect(created[0]!.operation.topic).toBe('a-0')
    expect(created.some(({ operation }) => operation.topic.startsWith('a.2-'))).toBe(true)
    expect(world.entries('delete-topic', 'ok').length).toBeGreaterThan(5)
  })

  it('records unknown outcomes as info when all brokers are down', () => {
    const world = new ChaosWorld()
    const admin = createActor(
      { kind: 'admin', name: 'a', everyMs: 50 },
      world.context,
      AdminIncarnation,
    )
    world.start(admin)
    for (const id of world.cluster.ids) world.cluster.crash(id)
    world.cluster.world.runFor(3000)
    expect(world.stop(admin)).toBeNull()
    expect(world.entries('create-topic', 'info').length).toBeGreaterThan(0)
    expect(historyProblems(world.history.entries)).toEqual([])
  })
})

describe('create actors', () => {
  const world = new ChaosWorld({ brokers: 1 })
  const shared = { topic: 't', partitions: [0], everyMs: 10 } as const
  const plans: readonly (readonly [WorkloadPlan, readonly string[]])[] = [
    [{ kind: 'reader', name: 'r', isolation: 'read_committed', ...shared }, ['r']],
    [{ kind: 'offsets-watcher', name: 'w', ...shared }, ['w']],
    [{ kind: 'admin', name: 'a', everyMs: 10 }, ['a']],
    [{ kind: 'connect', name: 'c', topic: 't', tasks: 1, everyMs: 10 }, ['c']],
    [
      {
        kind: 'group',
        name: 'g',
        groupId: 'group',
        topic: 't',
        members: 2,
        assignor: 'range',
        commit: 'after-processing',
        commitEveryMs: 100,
        sessionTimeoutMs: 1000,
        isStatic: false,
        churnEveryMs: 0,
      },
      ['g-1', 'g-2', 'g-watch'],
    ],
  ]

  it.each(plans)('%j', (plan, names) => {
    expect(createActors(plan, world.context).map(({ name }) => name)).toEqual(names)
  })

  it('creates kafkajs actors with the injected factory', () => {
    const plan: KafkajsPlan = {
      kind: 'kafkajs',
      name: 'k',
      groupId: 'kg',
      members: 1,
      idempotent: true,
      ...shared,
    }
    expect(() => createActors(plan, world.context)).toThrow('kafkajs')
    const actor = { name: 'k', start: () => undefined, stop: () => undefined, pending: () => null }
    const made = createActors(plan, { ...world.context, createKafkajs: () => actor })
    expect(made).toEqual([actor])
  })
})
