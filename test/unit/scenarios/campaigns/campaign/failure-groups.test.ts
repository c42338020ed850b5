import { describe, expect, it } from 'vitest'
import {
  groupFailures,
  roleIn,
  sentenceOf,
} from '../../../../../scenarios/campaigns/campaign/failure-groups.ts'
import { outcome } from '../../../../support/simulator/fake-seed-runner.ts'

const lost = (seed: number, reason: string) =>
  outcome(seed, { verdict: 'fail', invariant: 'acknowledged-writes-survive', reason })

describe('groupFailures', () => {
  it('groups failures that differ only in numbers, largest group first', () => {
    const groups = groupFailures([
      outcome(1),
      outcome(2, { verdict: 'stuck', reason: 'partition t-3 has no leader' }),
      lost(3, 'b1 lost offset 17 of t-0. It was acknowledged at 3 s'),
      lost(4, 'b3 lost offset 2 of t-1. It was acknowledged at 9 s'),
      outcome(5, { verdict: 'unavailable', reason: 'all replicas of t-0 are gone' }),
    ])
    expect(groups).toEqual([
      {
        verdict: 'fail',
        invariant: 'acknowledged-writes-survive',
        role: 'broker',
        sentence: 'bN lost offset N of t-N',
        count: 2,
        seeds: [3, 4],
      },
      {
        verdict: 'stuck',
        invariant: null,
        role: 'no node',
        sentence: 'partition t-N has no leader',
        count: 1,
        seeds: [2],
      },
    ])
  })

  it('separates failures by node role', () => {
    const groups = groupFailures([lost(1, 'b1 is wrong'), lost(2, 'c1 is wrong')])
    expect(groups.map(({ role }) => role)).toEqual(['broker', 'controller'])
    expect([roleIn('n3 fails'), roleIn('nobody fails')]).toEqual(['combined node', 'no node'])
  })

  it('uses only the first sentence', () => {
    expect(sentenceOf('offset 3.5 is odd. And more\nstack')).toBe('offset N.N is odd')
    expect(sentenceOf('expected 1; found 2')).toBe('expected N')
  })
})
