import { afterEach, describe, expect, it, vi } from 'vitest'
import { poll, until, within } from '../../../../src/real/until.ts'
import { VirtualClock } from '../../../../fixture/faults/virtual-clock.ts'
import { nextTurn, sleep } from '../../../../src/real/system-timers.ts'

const HOUR_MS = 3_600_000
const never = (): Promise<never> => new Promise(() => undefined)

afterEach(() => void vi.useRealTimers())

describe('until', () => {
  it('returns the first value that is neither null nor false, even under fake timers', async () => {
    vi.useFakeTimers()
    const values = [null, false, 0, 1]
    expect(await until({ what: 'a value', timeoutMs: Infinity }, () => values.shift())).toBe(0)
  })

  it('describes the state after the timeout', async () => {
    const waiting = until({ what: 'a leader', timeoutMs: 1, state: () => 'none' }, () => false)
    await expect(waiting).rejects.toThrow('waited 1 ms for a leader; none')
  })

  it('measures the timeout on the given clock', async () => {
    const clock = new VirtualClock()
    const polling = poll({ timeoutMs: HOUR_MS, everyMs: HOUR_MS, clock }, () => false)
    await nextTurn()
    await clock.advance({ ms: HOUR_MS, settle: nextTurn })
    expect(await polling).toBeNull()
  })

  it.each([
    ['a probe', never],
    ['a pause', () => false as const],
  ])('rejects with the reason of an abort during %s', async (_, probe) => {
    const controller = new AbortController()
    const polling = poll(
      { timeoutMs: Infinity, everyMs: HOUR_MS, signal: controller.signal },
      probe,
    )
    await nextTurn()
    controller.abort(new Error('stopped'))
    await expect(polling).rejects.toThrow('stopped')
  })

  it('waits for a late probe, unless it may be abandoned', async () => {
    const late = (): Promise<string> => sleep(5).then(() => 'late')
    expect(await poll({ timeoutMs: 0 }, late)).toBe('late')
    expect(await poll({ timeoutMs: 0, abandonsProbe: true, firstProbeMs: HOUR_MS }, late)).toBe(
      'late',
    )
    expect(await poll({ timeoutMs: 0, abandonsProbe: true }, never)).toBeNull()
  })

  it('honours a timeout that is too long for setTimeout', async () => {
    const late = sleep(5).then(() => 'late')
    expect(await within({ timeoutMs: 2 ** 31 }, late)).toBe('late')
  })
})
