// A shrunk schedule reproduces its failure with the mutant that it was shrunk from, and passes
// without it. The schedules of fixed bugs, in test/regressions, must pass.
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { runAnyPlan } from '../../campaigns/campaign/run-seed.ts'
import { planOfSeed } from '../../simulator/swarm/plan-of-seed.ts'
import { parseSchedule } from '../../simulator/plan/plan-file.ts'

const ROOT = fileURLToPath(new URL('../..', import.meta.url))
const REGRESSIONS = fileURLToPath(new URL('../regressions', import.meta.url))
const SCHEDULE = 'test/sim/schedules/truncate-to-high-watermark.json'

function sim(...flags: string[]): { readonly status: number | null; readonly out: string } {
  const args = ['--disable-warning=ExperimentalWarning', 'campaigns/cli/main.ts', ...flags]
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' })
  return { status, out: stdout }
}

describe('a schedule file', () => {
  it('fails as recorded with the mutant that it was shrunk from', () => {
    const { status, out } = sim('--replay', SCHEDULE, '--mutant', 'truncate-to-high-watermark')
    expect(out).toMatch(/verdict: fail \(R14\), as the schedule says\n$/)
    expect(status).toBe(1)
  })

  it('passes without the mutant, and reports the different verdict', () => {
    const { status, out } = sim('--replay', SCHEDULE)
    expect(out).toMatch(/verdict: pass, the schedule says fail \(R14\)\n$/)
    expect(status).toBe(0)
  })
})

it("reports a hanging transaction as unavailable if the plan destroyed its coordinator's log", async () => {
  const file = new URL('schedules/transaction-without-its-log.json', import.meta.url)
  const { plan } = parseSchedule(readFileSync(file, 'utf8'))
  expect(await runAnyPlan(plan)).toMatchObject({
    verdict: 'unavailable',
    invariant: 'transactions-end',
  })
})

it('explains that it is not a failure if brokers cannot start after the only voter was wiped', () => {
  const { status, out } = sim('--replay', 'test/sim/schedules/only-voter-wiped.json')
  expect(out).toContain('The leader has lost committed records.')
  expect(out).toMatch(/\(L1\): n2 failed to start: .*\n +This is not a failure: /)
  expect(out).toMatch(/verdict: unavailable \(L1\), as the schedule says\n$/)
  expect(status).toBe(0)
})

describe('every hundredth seed', () => {
  it('evaluates task-isolation, even if the sink starts late', async () => {
    const { verdict, evaluated } = await runAnyPlan(
      planOfSeed(400, { profile: 'all', size: 'full' }),
    )
    expect(verdict).toBe('pass')
    expect(evaluated['task-isolation']).toBeGreaterThan(0)
  })

  it('fails if a failed task stalls the other tasks of its worker', () => {
    const { status, out } = sim('--seed', '100', '--mutant', 'failure-holds-up-the-others')
    expect(out).toMatch(/verdict: fail \(C10\)\n$/)
    expect(status).toBe(1)
  })
})

describe('schedules of bugs that campaigns found', () => {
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
