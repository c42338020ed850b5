// Goal: time that is moved on does what time would have done, and nothing to what lives in steady time. Method: timers that
// note when they ran, by the clock.
import { describe, expect, it } from 'vitest'
import { TravelClock, type Journey } from '../../../../src/real/travel-clock.ts'
import { describeClock, untilInEventLoop } from '../../../support/port-contracts.ts'

const HOUR = 3_600_000
const harness = { until: untilInEventLoop, dispose: () => undefined }

describeClock('TravelClock', () => ({ clock: new TravelClock(), ...harness }))
describeClock('TravelClock in steady time', () => ({ clock: new TravelClock().steady, ...harness }))

const go = (clock: TravelClock, given: Partial<Journey> & { ms: number }): Promise<void> =>
  clock.travel({ settle: () => Promise.resolve(), ...given })

describe('TravelClock', () => {
  it('runs what is due on the way, in order, one thing leading to the next', async () => {
    const clock = new TravelClock()
    const startMs = clock.monoMs()
    const ran: [string, number][] = []
    const note = (tag: string): void => {
      ran.push([tag, Math.round((clock.monoMs() - startMs) / 1000)])
    }
    clock.after(50_000, 'late', () => note('late'))
    clock.after(10_000, 'early', () => {
      note('early')
      clock.after(20_000, 'after early', () => note('after early'))
    })
    clock.after(HOUR, 'never', () => note('never'))
    await go(clock, { ms: 60_000 })
    expect(ran).toEqual([
      ['early', 10],
      ['after early', 30],
      ['late', 50],
    ])
    expect(clock.aheadMs).toBe(60_000)
  })

  it('takes a timer that repeats a hundred times at most, however far it goes', async () => {
    const clock = new TravelClock()
    let runs = 0
    const repeat = (): void => {
      clock.after(1000, 'each second', () => {
        runs += 1
        repeat()
      })
    }
    repeat()
    await go(clock, { ms: 365 * 24 * HOUR })
    expect(runs).toBeGreaterThan(90)
    expect(runs).toBeLessThanOrEqual(101)
  })

  it('lets a timer that is to run once run once, and one that came on the way not at all', async () => {
    const clock = new TravelClock()
    const ran: string[] = []
    const wait = (tag: string): void => {
      clock.after(10_000, tag, () => {
        ran.push(tag)
        wait(tag)
        if (tag === 'session a') wait('session b')
      })
    }
    wait('session a')
    await go(clock, { ms: HOUR, isOnce: (tag) => tag.startsWith('session') })
    expect(ran).toEqual(['session a'])
    await go(clock, { ms: 10_000, isOnce: (tag) => tag.startsWith('session') })
    expect(ran).toEqual(['session a', 'session a', 'session b'])
  })

  it('leaves steady time alone, but for the wall time', async () => {
    const clock = new TravelClock()
    const steadyMs = clock.steady.monoMs()
    clock.steady.after(HOUR / 2, 'steady', () => expect.fail('half an hour has not passed'))
    await go(clock, { ms: HOUR })
    expect(clock.steady.monoMs() - steadyMs).toBeLessThan(HOUR / 2)
    expect(Math.abs(clock.steady.wallMs() - Date.now() - HOUR)).toBeLessThan(1000)
    expect(clock.steady.steady).toBe(clock.steady)
  })

  it('keeps the rest of a delay that is spared, and gives a look its turn at the end', async () => {
    const clock = new TravelClock()
    const ran: string[] = []
    clock.after(30, 'spared', () => ran.push('spared'))
    clock.after(2 * HOUR, 'look', () => ran.push('look'))
    await go(clock, {
      ms: HOUR,
      isSpared: (tag) => tag === 'spared',
      isLook: (tag) => tag === 'look',
    })
    expect(ran).toEqual(['look'])
    await untilInEventLoop(() => ran.length === 2)
    expect(ran).toEqual(['look', 'spared'])
  })

  it('goes on with timers that are left, sooner by what has passed', async () => {
    const clock = new TravelClock()
    const dueMs = clock.monoMs() + HOUR + 20
    const ran = new Promise<number>((resolve) => {
      clock.after(HOUR + 20, 'left', () => resolve(clock.monoMs()))
    })
    await go(clock, { ms: HOUR })
    expect(await ran).toBeGreaterThan(dueMs - 1)
  })

  it('begins a journey when the last one is over, also when a timer threw in it', async () => {
    const clock = new TravelClock()
    clock.after(10, 'wrong', () => {
      throw new Error('oops')
    })
    const first = go(clock, { ms: HOUR })
    const second = go(clock, { ms: HOUR })
    await expect(first).rejects.toThrow('oops')
    await second
    expect(clock.aheadMs).toBeGreaterThanOrEqual(HOUR)
  })
})
