// Tests these invariants on scripted histories: exactly-once-source, one-worker-per-task,
// configs-converge, task-status-correct, dead-letters-exact, config-read-your-writes and
// task-isolation.
import { describe, expect, it } from 'vitest'
import type { Operation } from '../../../../../scenarios/simulator/history/operation.ts'
import type { Plan } from '../../../../../scenarios/simulator/plan/plan.ts'
import { DEAD_LETTERS } from '../../../../../scenarios/simulator/plan/poison.ts'
import type { ConnectGroupPlan } from '../../../../../scenarios/simulator/plan/workload-plan.ts'
import {
  HistoryScript,
  planOf,
  TOPIC,
  verdict,
} from '../../../../support/simulator/history-script.ts'

const GROUP: ConnectGroupPlan = {
  kind: 'connect-group',
  name: 'w',
  topic: TOPIC,
  workers: 2,
  tasks: 1,
  everyMs: 10,
  exactlyOnce: true,
  delayMs: 0,
}
const TASK = 'w-source-0'

class GroupScript extends HistoryScript {
  note(process: string, operation: Operation): this {
    this.history.note(process, operation)
    return this
  }

  started(process: string, generation: number, edition = 1): this {
    return this.note(process, { op: 'task-started', task: TASK, generation, edition })
  }

  stopped(process: string, generation: number): this {
    return this.note(process, { op: 'task-stopped', task: TASK, generation, edition: 1 })
  }

  /** Sets the lines in the topic. A `*` marks a line that is not committed. */
  written(...lines: readonly string[]): this {
    const rows = lines.map((line, offset) => [offset, line.replace('*', '')] as const)
    const committed = rows.filter((_, offset) => !lines[offset]!.endsWith('*'))
    return this.final(rows).final(committed, 0, { isolation: 'read_committed' })
  }
}

function planWith(changes: Partial<ConnectGroupPlan> = {}): Plan {
  const plan = planOf({ workload: [{ ...GROUP, ...changes }] })
  const letters = { ...plan.topics[0]!, name: DEAD_LETTERS, partitions: 1 }
  return { ...plan, topics: [...plan.topics, letters] }
}

const plan = planWith()
const script = (): GroupScript => new GroupScript()

describe('exactly-once-source', () => {
  it('allows a duplicate line only in an aborted transaction', () => {
    const first = `${TASK}#0`
    const second = `${TASK}#1`
    expect(
      verdict('exactly-once-source', script().written(`${first}*`, first, second), { plan }),
    ).toBe('valid 2')
    expect(verdict('exactly-once-source', script().written(first, first, second), { plan })).toBe(
      'invalid',
    )
    expect(verdict('exactly-once-source', script().written(first, `${TASK}#2`), { plan })).toBe(
      'invalid',
    )
  })

  it('does not apply without transactions, and is unknown without a complete final read', () => {
    const lines = (): GroupScript => script().written(`${TASK}#0`, `${TASK}#0`)
    const plain = planWith({ exactlyOnce: false })
    expect(verdict('exactly-once-source', lines(), { plan: plain })).toBe('valid 0')
    expect(verdict('exactly-once-source', lines(), { plan, isUnfinished: true })).toBe('unknown')
  })
})

describe('one-worker-per-task', () => {
  it('allows a stopped task to move in a later generation', () => {
    const moved = script().started('w-1', 1).stopped('w-1', 1).started('w-2', 2)
    expect(verdict('one-worker-per-task', moved, { plan, chaosAtMs: 0 })).toBe('valid 1')
  })

  it('fails if a task starts on two workers in one generation', () => {
    const twice = script().started('w-1', 1).stopped('w-1', 1).started('w-2', 1)
    expect(verdict('one-worker-per-task', twice, { plan, chaosAtMs: 0 })).toBe('invalid')
  })

  it('fails if a task starts while another worker runs it, unless that worker may be unreachable', () => {
    const both = script().started('w-1', 1).started('w-2', 2)
    expect(verdict('one-worker-per-task', both, { plan, chaosAtMs: 0 })).toBe('invalid')
    const faults = [{ atMs: 0, kind: 'client-crash', target: 'w-1' }] as const
    expect(verdict('one-worker-per-task', both, { plan: { ...plan, faults }, chaosAtMs: 0 })).toBe(
      'valid 1',
    )
  })
})

describe('configs-converge and task-status-correct', () => {
  const changed = (edition: number, isUnknown?: true): Operation => ({
    op: 'connector-changed',
    connector: 'w-source',
    edition,
    ...(isUnknown && { isUnknown }),
  })

  it('require the last accepted configuration', () => {
    const right = script().note('w-1', changed(1)).started('w-1', 1, 1)
    expect(verdict('configs-converge', right, { plan })).toBe('valid 1')
    expect(verdict('configs-converge', right.note('w-1', changed(2)), { plan })).toBe('invalid')
    expect(verdict('configs-converge', right.note('w-1', changed(3, true)), { plan })).toBe(
      'valid 1',
    )
  })

  it('require the status to name the worker that runs the task, after a grace period', () => {
    const observed = (isHere: boolean, forMs: number): GroupScript =>
      script().note('w-1', { op: 'task-status', task: TASK, state: 'RUNNING', isHere, forMs })
    expect(verdict('task-status-correct', observed(true, 5000), { plan })).toBe('valid 1')
    expect(verdict('task-status-correct', observed(false, 5000), { plan })).toBe('invalid')
    expect(verdict('task-status-correct', observed(false, 500), { plan })).toBe('valid 0')
  })
})

describe('config-read-your-writes', () => {
  const note = (
    op: 'settings-asked' | 'settings-refused' | 'settings-read' | 'connector-changed',
    edition: number,
  ): Operation => ({ op, connector: 'w-source', edition })
  const changed = (edition: number): readonly Operation[] => [
    note('settings-asked', edition),
    note('connector-changed', edition),
  ]
  const observed = (...operations: readonly Operation[]): string => {
    const history = script()
    for (const each of operations) history.note('w-1', each)
    return verdict('config-read-your-writes', history, { plan })
  }

  it('accepts the last update, or a later one from another worker', () => {
    expect(observed(...changed(1), ...changed(2), note('settings-read', 2))).toBe('valid 1')
    const later = note('settings-asked', 3)
    expect(observed(...changed(2), later, note('settings-read', 3))).toBe('valid 1')
  })

  it('fails for an older, rejected or never requested update', () => {
    expect(observed(...changed(1), ...changed(2), note('settings-read', 1))).toBe('invalid')
    const rejected = [note('settings-asked', 1), note('settings-refused', 1)]
    expect(observed(...rejected, note('settings-read', 1))).toBe('invalid')
    expect(observed(note('settings-read', 5))).toBe('invalid')
  })
})

describe('task-isolation', () => {
  const sunk: Operation = { op: 'line-sunk', task: 'w-source-1', sequence: 1 }
  const failure: Operation = { op: 'task-misfortune', task: TASK, how: 'throw' }
  const other: Operation = { op: 'task-started', task: 'w-source-1', generation: 1, edition: 1 }

  /** The verdict when one task fails and another delivers its next line `ms` later. */
  function after(ms: number): string {
    const history = script().note('w-1', other).note('w-1', sunk).note('w-1', failure)
    return verdict(
      'task-isolation',
      history.idle(ms).note('w-1', sunk).idle(5000).note('w-1', sunk),
      { plan },
    )
  }

  it('requires the other tasks to continue soon after a failure', () => {
    expect(after(500)).toBe('valid 1')
    expect(after(4000)).toBe('invalid')
  })
})

describe('dead-letters-exact', () => {
  const poisonous = planWith({ poisonEvery: 2 })
  const rejected: Operation = { op: 'line-refused', task: TASK, sequence: 1 }
  const letters = (...lines: readonly string[]): GroupScript =>
    script()
      .note('w-1', rejected)
      .final(
        lines.map((line, offset) => [offset, line] as const),
        0,
        { topic: DEAD_LETTERS },
      )

  it('accepts rejected records, and records from other producers', () => {
    const good = letters(`${TASK}#1`, 'verify:1')
    expect(verdict('dead-letters-exact', good, { plan: poisonous })).toBe('valid 2')
  })

  it('fails if a rejected record is missing or a valid record is present', () => {
    expect(verdict('dead-letters-exact', letters('verify:1'), { plan: poisonous })).toBe('invalid')
    const more = letters(`${TASK}#1`, `${TASK}#2`)
    expect(verdict('dead-letters-exact', more, { plan: poisonous })).toBe('invalid')
  })
})
