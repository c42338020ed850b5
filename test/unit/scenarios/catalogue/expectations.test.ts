// Gives the expectations of built-in scenarios evidence that contradicts them.
import { expect, it } from 'vitest'
import { PLANS } from '../../../../scenarios/catalogue/catalogue.ts'
import type { ObservedEvent } from '../../../../scenarios/catalogue/lib/evidence.ts'
import type { EntryKind } from '../../../../scenarios/simulator/history/history.ts'
import type { Operation } from '../../../../scenarios/simulator/history/operation.ts'

type Step = readonly [EntryKind, Operation]

function judge(
  scenarioName: string,
  name: string,
  events: readonly ObservedEvent[],
  steps: readonly Step[] = [],
): boolean | null {
  const scenario = PLANS.find((each) => each.name === scenarioName)!
  const plan = scenario.plan(1)
  const fired = plan.faults.map((row) => ({ row, node: 'b1', atMs: row.atMs, isIdle: false }))
  const history = steps.map(([kind, operation], index) => {
    return { index, atMs: index, process: 'client', kind, of: index, operation }
  })
  const expectation = scenario.expect.find((each) => each.name === name)!
  return expectation.judge({
    mode: 'sim',
    plan,
    history,
    events,
    fired,
    probes: {},
    isFinalReadComplete: true,
  }).isMet
}

/** Reports these leaders of a partition of `t` in consecutive epochs, at 0 s, 3 s, 4 s and so on. */
function leaders(partition: number, ids: readonly number[], isr = [1, 2]): ObservedEvent[] {
  return ids.map((leader, leaderEpoch) => {
    const atMs = leaderEpoch === 0 ? 0 : 2000 + 1000 * leaderEpoch
    const fields = { topic: 't', partition, leader, leaderEpoch, isr }
    return { atMs, event: { atMs, node: 'b1', kind: 'partition.leader-changed', fields } }
  })
}

it.each([
  ['rolling-restart', 'no ISR below two'],
  ['reassign-under-fire', 'the ISR keeps min.insync.replicas'],
])('%s needs a reported ISR, and counts an empty one', (scenario, name) => {
  expect(judge(scenario, name, leaders(0, [1]))).toBe(true)
  expect(judge(scenario, name, [])).toBe(false)
  expect(judge(scenario, name, [...leaders(0, [1]), ...leaders(1, [-1], [])])).toBe(false)
})

it('metadata-lag counts only the moves of t-0', () => {
  const moved = (events: ObservedEvent[]) =>
    judge('metadata-lag', 'the partition moves twice meanwhile', events)
  expect(moved(leaders(0, [1, 2, -1, 3]))).toBe(true)
  expect(moved([...leaders(0, [1, 2]), ...leaders(1, [1, 2, 3])])).toBe(false)
  expect(moved(leaders(0, [1, 2, -1, 2]))).toBe(false)
})

it.each([
  ['fast-double-failover', 'leadership moves repeatedly'],
  ['preferred-leader-storm', 'leadership moves all the time'],
])('%s does not count a new epoch of the same leader as a move', (scenario, name) => {
  expect(judge(scenario, name, leaders(0, [1, 2, 1, 2, 1, 2, 1, 2, 1]))).toBe(true)
  expect(judge(scenario, name, leaders(0, [1, 1, 1, 1, 1, 1, 1, 1, 1]))).toBe(false)
})

it('connect-task-throws needs a restart of the task that failed', () => {
  const restarted = (...steps: Step[]) =>
    judge('connect-task-throws', 'a task has failed and is started again', [], steps)
  const start = (task: string): Step => [
    'ok',
    { op: 'task-started', task, generation: 1, edition: 1 },
  ]
  const thrown: Step = ['ok', { op: 'task-misfortune', task: 'a', how: 'throw' }]
  const failed: Step = ['ok', { op: 'task-failed', task: 'a', error: '' }]
  expect(restarted(start('a'), thrown, start('a'), failed)).toBe(true)
  expect(restarted(start('a'), thrown, failed, start('b'))).toBe(false)
  expect(restarted(start('a'), thrown, start('a'))).toBe(false)
})

it('controller-failover needs every requested partition, even if the outcome is unknown', () => {
  const events = [...leaders(0, [1]), ...leaders(1, [1])]
  const atomic = (...steps: Step[]) =>
    judge('controller-failover', 'topic creation is atomic', events, steps)
  const create = (kind: EntryKind, numPartitions: number, topic = 't'): Step => [
    kind,
    { op: 'create-topic', topic, numPartitions },
  ]
  expect(atomic(create('ok', 2), create('info', 3, 'absent'))).toBe(true)
  expect(atomic(create('ok', 3))).toBe(false)
  expect(atomic(create('ok', 2), create('info', 3))).toBe(false)
  expect(atomic(create('ok', 2), create('fail', 2))).toBe(false)
})

it('coordinator-failover rejects a return to an earlier generation', () => {
  const assigned = { op: 'assigned', group: 'g', member: 'm', topic: 't', partitions: [] } as const
  const increases = (...generations: number[]) => {
    const steps = generations.map((generation): Step => ['ok', { ...assigned, generation }])
    return judge('coordinator-failover', 'the generation keeps increasing', [], steps)
  }
  expect(increases(1, 1, 2, 2)).toBe(true)
  expect(increases(1, 2, 1)).toBe(false)
})
