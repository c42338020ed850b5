// A kafkajs copier restarts on schedule after a crash, and copies each record exactly once.
import { describe, expect, it } from 'vitest'
import {
  at,
  copier,
  producers,
  topic,
  transactional,
} from '../../../scenarios/catalogue/lib/plan-builders.ts'
import { runAnyPlan } from '../../../scenarios/campaigns/campaign/run-seed.ts'
import type { Plan } from '../../../scenarios/simulator/plan/plan.ts'
import { validatePlan } from '../../../scenarios/simulator/plan/validate-plan.ts'
import { chaosPlan } from '../../support/simulator/chaos-plan.ts'

const COPIER = copier({ library: 'kafkajs', protocol: 1, everyMs: 100, abortPermille: 300 })
const PLAN: Plan = {
  ...chaosPlan({ faults: [at('600ms', 'client-kill', 'copier', { until: '700ms' })] }),
  topics: [topic('t'), topic('copy')],
  workload: [...producers(1, { everyMs: 100 }), COPIER],
  chaosMs: 2000,
}

describe('a kafkajs copier', () => {
  it('restarts after a crash when no other client uses promises, and copies each record once', async () => {
    const { reason, history, fired, evaluated } = await runAnyPlan(PLAN)
    expect(reason).toBeNull()
    expect(evaluated['exactly-once-processing']).toBeGreaterThan(10)
    const back = history.find(({ process }) => process === 'copier/2')!
    expect(back.atMs - fired[0]!.atMs).toBeLessThan(500)
  })

  it('is rejected for a transactional topic', () => {
    const workload = [transactional('payer'), COPIER]
    expect(() => validatePlan({ ...PLAN, workload })).toThrow('aborted records of t')
  })
})
