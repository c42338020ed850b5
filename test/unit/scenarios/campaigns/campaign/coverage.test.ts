import { expect, it } from 'vitest'
import { expectedInvariants } from '../../../../../scenarios/campaigns/campaign/coverage.ts'
import { PROFILES } from '../../../../../scenarios/simulator/plan/plan.ts'
import { planOfSeed } from '../../../../../scenarios/simulator/swarm/plan-of-seed.ts'

it.each(PROFILES)(
  'expects consumers-catch-up of %s only if its plans have consumers',
  (profile) => {
    const plans = Array.from({ length: 20 }, (_, index) =>
      planOfSeed(index + 1, { profile, size: 'full' }),
    )
    const hasConsumers = plans
      .flatMap(({ workload }) => workload)
      .some(({ kind }) => kind === 'reader' || kind === 'group')

    expect(expectedInvariants(new Set([profile])).includes('consumers-catch-up')).toBe(hasConsumers)
  },
)
