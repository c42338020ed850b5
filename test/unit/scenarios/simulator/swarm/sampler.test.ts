import { describe, expect, it } from 'vitest'
import { Sampler } from '../../../../../scenarios/simulator/swarm/sampler.ts'

describe('Sampler', () => {
  it('returns the same value for a label, whatever was sampled before', () => {
    const requested = Sampler.ofSeed(5)
    requested.between('first', 0, 1000)
    requested.fork('other').pick('second', [1, 2, 3])
    expect(requested.between('third', 0, 1_000_000)).toBe(
      Sampler.ofSeed(5).between('third', 0, 1_000_000),
    )
  })

  it('returns other values for the same label in another fork or seed', () => {
    const samples = [1, 2, 3].flatMap((seed) =>
      ['a', 'b', 'c'].map((forked) =>
        Sampler.ofSeed(seed).fork(forked).between('x', 0, 1_000_000_000),
      ),
    )
    expect(new Set(samples).size).toBe(samples.length)
  })

  it('samples by weight, and never returns a value of weight 0', () => {
    const samples = Array.from({ length: 2000 }, (_, seed) =>
      Sampler.ofSeed(seed).weighted('w', [
        ['often', 9],
        ['seldom', 1],
        ['never', 0],
      ]),
    )
    const seldom = samples.filter((value) => value === 'seldom').length
    expect(samples).not.toContain('never')
    expect(seldom).toBeGreaterThan(120)
    expect(seldom).toBeLessThan(300)
  })
})
