import type { SeedOutcome } from '../../../scenarios/campaigns/campaign/seed-outcome.ts'
import type { SeedRequest } from '../../../scenarios/campaigns/campaign/run-seed.ts'

// A fake runner for campaign workers. The seed determines the outcome.

/** A passing outcome, with overrides. */
export function outcome(seed: number, changes: Partial<SeedOutcome> = {}): SeedOutcome {
  return {
    seed,
    profile: 'data',
    verdict: 'pass',
    invariant: null,
    broken:
      changes.invariant === undefined || changes.invariant === null ? [] : [changes.invariant],
    reason: null,
    atMs: 0,
    virtualMs: 60_000,
    eventsRun: 1000,
    wallMs: 100,
    traceHash: `hash of ${seed}`,
    evaluated: {},
    probes: {},
    faults: {},
    ...changes,
  }
}

/** Seed 901 fails, 902 crashes, 903 hangs, 904 throws and 905 is slow. */
export async function runSeed({ seed }: Pick<SeedRequest, 'seed'>): Promise<SeedOutcome> {
  if (seed === 901) {
    const reason = `b2 lost offset ${seed} of t-0. More follows`
    return outcome(seed, {
      verdict: 'fail',
      invariant: 'acknowledged-writes-survive',
      reason,
      atMs: 1234,
    })
  }
  if (seed === 902) process.exit(9)
  if (seed === 903) for (;;) Math.imul(1, 2)
  if (seed === 904) throw new Error('no such seed')
  if (seed >= 905) {
    const { promise, resolve } = Promise.withResolvers<void>()
    setTimeout(resolve, 150)
    await promise
  }
  return outcome(seed, { faults: { crash: { fired: 1, idle: 0 } } })
}
