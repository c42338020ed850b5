import { describe, expect, it } from 'vitest'
import {
  HistoryScript,
  planOf,
  TOPIC,
  verdict,
} from '../../../../support/simulator/history-script.ts'

const script = (): HistoryScript => new HistoryScript()

describe('Connect', () => {
  const plan = planOf({
    workload: [{ kind: 'connect', name: 'c', topic: TOPIC, tasks: 1, everyMs: 10 }],
  })
  const lines = (): HistoryScript =>
    script().line('line-committed', 't', 0).line('line-committed', 't', 1)

  it('passes if every committed line is in Kafka and in the sink', () => {
    const history = lines().line('line-sunk', 't', 0).line('line-sunk', 't', 1)
    expect(verdict('source-records-durable', history, { plan })).toBe('unknown')
    expect(verdict('sink-receives-all', history, { plan, isUnfinished: true })).toBe('unknown')
    history.final([
      [0, 't#0'],
      [1, 't#1'],
    ])
    for (const id of ['source-records-durable', 'sink-receives-all'] as const)
      expect(verdict(id, history, { plan })).toBe('valid 2')
    expect(verdict('no-phantom-reads', history, { plan })).toBe('valid 0')
  })

  it('fails for missing lines and for offsets that decrease', () => {
    const history = lines()
      .line('line-sunk', 't', 1)
      .final([[0, 't#1']])
    expect(verdict('source-records-durable', history, { plan })).toBe('invalid')
    expect(verdict('sink-receives-all', history, { plan })).toBe('invalid')
    expect(verdict('source-offsets-monotonic', history)).toBe('valid 1')
    expect(verdict('source-offsets-monotonic', history.line('line-committed', 't', 0))).toBe(
      'invalid',
    )
  })

  it('does not require lines that the topic may delete', () => {
    const history = lines().final([[1, 't#1']])
    const settings: Record<string, string>[] = [
      { 'retention.bytes': '1' },
      { 'cleanup.policy': 'compact' },
    ]
    for (const configs of settings) {
      const [topic] = plan.topics
      const forgetful = { ...plan, topics: [{ ...topic!, configs }] }
      for (const id of ['source-records-durable', 'sink-receives-all'] as const) {
        expect(verdict(id, history, { plan: forgetful })).toBe('valid 0')
      }
    }
  })

  it('allows a failed task only if records were lost', () => {
    const history = lines()
    expect(verdict('groups-and-tasks-run', history, { plan })).toBe('valid 1')
    history.taskFailed('c-source-0', 'out of order')
    expect(verdict('groups-and-tasks-run', history, { plan })).toBe('invalid')
    expect(verdict('groups-and-tasks-run', history, { plan, isOverBudget: true })).toBe('valid 0')
  })
})
