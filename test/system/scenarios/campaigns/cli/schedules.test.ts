// A shrunk schedule reproduces its failure with the mutant that it was shrunk from, and passes
// without it.
import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'

const ROOT = fileURLToPath(new URL('../../../../..', import.meta.url))
const SCHEDULE = 'test/sim/scenarios/schedules/truncate-to-high-watermark.json'

function sim(...flags: string[]): { readonly status: number | null; readonly out: string } {
  const args = [
    '--disable-warning=ExperimentalWarning',
    'scenarios/campaigns/cli/main.ts',
    ...flags,
  ]
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: ROOT, encoding: 'utf8' })
  return { status, out: stdout }
}

describe('a schedule file', { timeout: 240_000 }, () => {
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

it('explains that it is not a failure if brokers cannot start after the only voter was wiped', () => {
  const { status, out } = sim('--replay', 'test/sim/scenarios/schedules/only-voter-wiped.json')
  expect(out).toContain('The leader has lost committed records.')
  expect(out).toMatch(/\(L1\): n2 failed to start: .*\n +This is not a failure: /)
  expect(out).toMatch(/verdict: unavailable \(L1\), as the schedule says\n$/)
  expect(status).toBe(0)
})

describe('every hundredth seed', { timeout: 240_000 }, () => {
  it('fails if a failed task stalls the other tasks of its worker', () => {
    const { status, out } = sim('--seed', '100', '--mutant', 'failure-holds-up-the-others')
    expect(out).toMatch(/verdict: fail \(C10\)\n$/)
    expect(status).toBe(1)
  })
})
