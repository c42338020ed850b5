// A history keeps operations in order, and links each completion to its invocation.
import { describe, expect, it } from 'vitest'
import {
  OperationHistory,
  type HistoryEntry,
} from '../../../../../scenarios/simulator/history/history.ts'
import type { Operation } from '../../../../../scenarios/simulator/history/operation.ts'
import { historyProblems } from '../../../../support/simulator/chaos-world.ts'

const operation: Operation = { op: 'create-topic', topic: 't' }

describe('history', () => {
  it('numbers and timestamps entries, and notifies listeners', () => {
    let nowMs = 5
    const history = new OperationHistory(() => nowMs)
    const observed: HistoryEntry[] = []
    history.onEntry((entry) => observed.push(entry))
    const index = history.invoke('a', operation)
    nowMs = 7
    history.note('b', { op: 'line-sunk', task: 'c', sequence: 1 })
    history.end(index, 'a', 'info', { ...operation, error: 'TIMEOUT' })
    expect(history.entries.map(({ kind, of, atMs }) => [kind, of, atMs])).toEqual([
      ['invoke', 0, 5],
      ['ok', 1, 7],
      ['info', 0, 7],
    ])
    expect(observed).toEqual(history.entries)
    expect(historyProblems(history.entries)).toEqual([])
  })

  it('ends the open operations of a crashed process as unknown, and no others', () => {
    const history = new OperationHistory(() => 0)
    for (const process of ['a', 'b', 'a', 'a']) history.invoke(process, operation)
    history.end(0, 'a', 'ok', operation)
    history.abandon('a')
    expect(history.entries.slice(5).map(({ kind, of, process }) => [kind, of, process])).toEqual([
      ['info', 2, 'a'],
      ['info', 3, 'a'],
    ])
    history.abandon('a')
    expect(history.entries).toHaveLength(7)
    expect(historyProblems(history.entries)).toEqual(['create-topic 1 is open'])
  })

  it('the test helper detects an operation with no completion or two', () => {
    const history = new OperationHistory(() => 0)
    history.invoke('a', operation)
    expect(historyProblems(history.entries)).toEqual(['create-topic 0 is open'])
    history.end(0, 'a', 'ok', operation)
    history.end(0, 'a', 'ok', operation)
    expect(historyProblems(history.entries)).toEqual(['entry 2 ends 0, which is not open'])
  })
})
