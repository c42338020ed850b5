import { beforeEach, expect, it, vi } from 'vitest'
import { runPairs } from '../../../../bench/support/pairs.ts'

const SIDES = [{ name: 'a' }, { name: 'b' }]

beforeEach(() => {
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true)
  return () => write.mockRestore()
})

async function run(rateOf: (name: string, round: number) => number) {
  const order: string[] = []
  const result = await runPairs('test', SIDES, { warmUp: 3, pairs: 2 }, async ({ name }) => {
    const round = Math.floor(order.length / 2)
    order.push(name)
    return { rate: rateOf(name, round), round }
  })
  return { ...result, order: order.join('') }
}

it('alternates the first side, and returns only the runs after the warm-up', async () => {
  const { runs, order, isPlateau } = await run((name) => (name === 'a' ? 10 : 20))

  expect({ order, isPlateau }).toEqual({ order: 'abbaabbaab', isPlateau: true })
  expect(runs).toEqual([10, 20].map((rate) => [3, 4].map((round) => ({ rate, round }))))
})

it('doubles the warm-up of a side that keeps getting faster, and reports that', async () => {
  const { runs, isPlateau } = await run((name, round) => (name === 'b' ? 2 ** round : 10))

  expect(isPlateau).toBe(false)
  expect(runs[1]).toMatchObject([{ round: 6 }, { round: 7 }])
})

it('goes on if a side stays level during the warm-up, and gets faster afterwards', async () => {
  const { runs, isPlateau } = await run((name, round) => (name === 'b' && round >= 4 ? 20 : 10))

  expect(isPlateau).toBe(true)
  expect(runs[1]).toMatchObject([{ rate: 20 }, { rate: 20 }])
})
