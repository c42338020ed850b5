import { describe, expect, it } from 'vitest'
import { evaluateGroup, type PartitionWindow } from '../../../../platform/monitor/evaluator.ts'
import { resolveSettings, type LagMonitorOptions } from '../../../../platform/monitor/settings.ts'

interface Case extends LagMonitorOptions {
  /** Committed at 10 s, 20 s and so on. */
  readonly offsets: readonly number[]
  readonly lags: readonly (number | null)[]
  readonly ends?: readonly number[]
  readonly nowMs?: number
}

const SLOW: Case = { offsets: [10, 20, 30], lags: [5, 6, 7] }
const STALLED: Case = { offsets: [10, 10, 10], lags: [5, 6, 7] }
const HEALTHY: Case = { offsets: [10, 20, 30], lags: [7, 5, 9] }

function windowOf({ offsets, lags, ends = [100] }: Case, partition = 0): PartitionWindow {
  const commits = offsets.map((offset, index) => {
    const timestamp = 10_000 * (index + 1)
    return { offset, timestamp, observedAt: timestamp, lag: lags[index] ?? null }
  })
  return { topic: 't', partition, commits, endOffsets: ends, owner: '/host', clientId: 'app' }
}

function statusOf(each: Case) {
  const { offsets, lags: _lags, ends: _ends, nowMs = 10_000 * offsets.length, ...options } = each
  const settings = resolveSettings({ intervals: 4, ...options })
  return evaluateGroup('g', [windowOf(each)], nowMs, settings).partitions[0]!.status
}

function groupOf(...cases: Case[]) {
  return evaluateGroup('g', cases.map(windowOf), 30_000, resolveSettings({ intervals: 3 }))
}

describe('the status of a partition', () => {
  it.each<[string, string, Case]>([
    ['OK', 'without commits', { offsets: [], lags: [] }],
    ['OK', 'without an end offset', { ...STALLED, ends: [] }],
    ['OK', 'below minimumComplete', { ...STALLED, minimumComplete: 0.8 }],
    ['STALL', 'at minimumComplete', { ...STALLED, minimumComplete: 0.75 }],
    ['OK', 'without current lag, however old', { ...STALLED, ends: [10], nowMs: 1e9 }],
    ['OK', 'with the allowed current lag', { ...STALLED, ends: [12], allowedLag: 2 }],
    ['STALL', 'above the allowed lag', { ...STALLED, ends: [13], allowedLag: 2 }],
    ['STOP', 'after a silence longer than the window', { ...HEALTHY, nowMs: 51_000 }],
    ['OK', 'until that silence reaches a whole second', { ...HEALTHY, nowMs: 50_999 }],
    ['OK', 'if it was recently caught up', { ...HEALTHY, ends: [30, 100], nowMs: 1e9 }],
    ['STOP', 'despite an earlier lag of zero', { ...SLOW, lags: [0, 0, 0], nowMs: 1e9 }],
    ['STOP', 'rather than REWIND', { ...SLOW, offsets: [10, 20, 5], nowMs: 1e9 }],
    ['STOP', 'soon after a single commit', { offsets: [10], lags: [5], nowMs: 11_000 }],
    ['REWIND', 'despite an earlier lag of zero', { offsets: [10, 20, 5], lags: [0, 0, 15] }],
    ['REWIND', 'below the previous offset', { offsets: [20, 5, 19], lags: [1, 16, 2] }],
    ['OK', 'once the rewind is recovered', { offsets: [20, 5, 20], lags: [1, 16, 2] }],
    ['OK', 'if any commit had no lag', { ...STALLED, lags: [0, 6, 7] }],
    ['OK', 'if any commit had the allowed lag', { ...SLOW, allowedLag: 5 }],
    ['STALL', 'if the offset does not move', STALLED],
    ['STALL', 'with unknown lags', { ...STALLED, lags: [null, null, null] }],
    ['WARN', 'if the lag grows', SLOW],
    ['WARN', 'if the lag is constant', { ...SLOW, lags: [5, 5, 5] }],
    ['WARN', 'if the known lags grow', { ...SLOW, lags: [5, null, 7] }],
    ['OK', 'with fewer than two known lags', { ...SLOW, lags: [null, null, 7] }],
    ['OK', 'if the lag fell once', HEALTHY],
  ])('is %s %s', (status, _, each) => {
    expect(statusOf(each)).toBe(status)
  })
})

describe('the status of a group', () => {
  it('follows its worst partition', () => {
    expect(groupOf(HEALTHY, HEALTHY).status).toBe('OK')
    expect(groupOf(SLOW, HEALTHY).status).toBe('WARN')
    expect(groupOf(HEALTHY, STALLED, SLOW).status).toBe('ERR')
  })

  it('sums the lag, and names the first partition with the largest', () => {
    const group = groupOf(SLOW, STALLED, STALLED, { offsets: [100], lags: [0] })
    expect(group).toMatchObject({ totallag: 250, partition_count: 4, complete: 0.75 })
    expect(group.maxlag).toEqual({
      topic: 't',
      partition: 1,
      owner: '/host',
      client_id: 'app',
      status: 'STALL',
      start: { offset: 10, timestamp: 10_000, observedAt: 10_000, lag: 5 },
      end: { offset: 10, timestamp: 30_000, observedAt: 30_000, lag: 7 },
      current_lag: 90,
      complete: 1,
    })
  })
})
