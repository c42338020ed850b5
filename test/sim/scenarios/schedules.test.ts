// The schedules of fixed bugs, in test/regressions, must pass.
import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { runAnyPlan } from '../../../scenarios/campaigns/campaign/run-seed.ts'
import { planOfSeed } from '../../../scenarios/simulator/swarm/plan-of-seed.ts'
import { parseSchedule } from '../../../scenarios/simulator/plan/plan-file.ts'
import { LONG } from '../../support/tiers/long-tests.ts'

const REGRESSIONS = fileURLToPath(new URL('../../regressions', import.meta.url))

it(
  "reports a hanging transaction as unavailable if the plan destroyed its coordinator's log",
  LONG,
  async () => {
    const file = new URL('schedules/transaction-without-its-log.json', import.meta.url)
    const { plan } = parseSchedule(readFileSync(file, 'utf8'))
    expect(await runAnyPlan(plan)).toMatchObject({
      verdict: 'unavailable',
      invariant: 'transactions-end',
    })
  },
)

describe('every hundredth seed', () => {
  it('evaluates task-isolation, even if the sink starts late', LONG, async () => {
    const { verdict, evaluated } = await runAnyPlan(
      planOfSeed(400, { profile: 'all', size: 'full' }),
    )
    expect(verdict).toBe('pass')
    expect(evaluated['task-isolation']).toBeGreaterThan(0)
  })
})

describe('schedules of bugs that campaigns found', LONG, () => {
  const files = readdirSync(REGRESSIONS).filter((file) => file.endsWith('.json'))

  it('pass', async () => {
    const failed: string[] = []
    for (const file of files) {
      const { plan } = parseSchedule(readFileSync(`${REGRESSIONS}/${file}`, 'utf8'))
      const { verdict, invariant, reason } = await runAnyPlan(plan)
      if (verdict !== 'pass') failed.push(`${file}: ${verdict} ${invariant ?? ''} ${reason ?? ''}`)
    }
    expect(failed).toEqual([])
  })
})
