import { describe, expect, it } from 'vitest'
import { tornPrefix } from '../../../../../scenarios/catalogue/lib/legal-prefix.ts'
import type { HistoryEntry } from '../../../../../scenarios/simulator/history/history.ts'

const CRASH_MS = 100
const POWER_CUT = { crashMs: CRASH_MS, mayLoseTail: true }
const KILL = { crashMs: CRASH_MS, mayLoseTail: false }

function sent(offset: number, value: string, atMs = 10): HistoryEntry {
  const send = { op: 'send', topic: 't', partition: 0, value, key: null, acks: -1, offset } as const
  const operation = { ...send, idempotent: true, producerId: 1, producerEpoch: 0 }
  return { index: offset, of: offset, atMs, process: 'p', kind: 'ok', operation }
}

function read(values: Readonly<Record<number, string>>): HistoryEntry {
  const records = Object.entries(values).map(([offset, value]) => ({
    offset: Number(offset),
    value,
    key: null,
  }))
  const poll = { op: 'poll', topic: 't', partition: 0, position: 0, isFirst: true } as const
  const operation = { ...poll, isolation: 'read_uncommitted', purpose: 'final', records } as const
  return { index: 99, of: 99, atMs: 500, process: 'r', kind: 'ok', operation }
}

describe('tornPrefix', () => {
  const history = [sent(0, 'a'), sent(1, 'b'), sent(2, 'c'), sent(3, 'after', 200)]

  it('accepts a complete log', () => {
    expect(tornPrefix([...history, read({ 0: 'a', 1: 'b', 2: 'c' })], 't', KILL)).toBeNull()
  })

  it('accepts a prefix followed by newer records after a power cut', () => {
    expect(tornPrefix([...history, read({ 0: 'a', 1: 'x', 2: 'y' })], 't', POWER_CUT)).toBeNull()
  })

  it('reports a record that was lost in a process crash', () => {
    expect(tornPrefix([...history, read({ 0: 'a', 1: 'b' })], 't', KILL)).toBe('c at 2 is lost')
  })

  it('reports a gap in the middle of the log', () => {
    expect(tornPrefix([...history, read({ 0: 'a', 2: 'c' })], 't', POWER_CUT)).toBe(
      'c at 2 is in the log, but b at 1 is lost',
    )
  })

  it('ignores records that retention deleted', () => {
    expect(tornPrefix([...history, read({ 1: 'b', 2: 'c' })], 't', KILL)).toBeNull()
  })

  it('checks only the given topic', () => {
    expect(tornPrefix([...history, read({})], 'u', KILL)).toBeNull()
  })
})
