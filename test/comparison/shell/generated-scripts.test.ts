// `SHELL_SEED` selects other scripts.
import { beforeAll, expect, it } from 'vitest'
import { CORE } from '../../support/tiers/core-tests.ts'
import { compareScript, generateScript, runBash, type Comparison } from './compare.ts'

const SEED = Number(process.env['SHELL_SEED'] ?? 945_370)
/** A shell that stopped at every script would have no differences either. */
const MAX_STOPPED_SHARE = 0.12

beforeAll(() => {
  expect(
    runBash('jq --version; awk --version').stdout,
    'Set SHELL_TOOLS to a directory with jq 1.8 and gawk',
  ).toMatch(/^jq-1\.8.*\nGNU Awk/)
})

async function expectBashResults(count: number): Promise<void> {
  const comparisons: Comparison[] = []
  for (let index = 0; index < count; index += 1)
    comparisons.push(await compareScript(generateScript(SEED, index)))

  const {
    same = [],
    stopped = [],
    different = [],
  } = Object.groupBy(comparisons, ({ kind }) => kind)
  const summary = `Seed ${SEED}: ${same.length} same, ${stopped.length} stopped, ${different.length} different`
  console.log(summary)

  expect(different).toEqual([])
  expect(stopped.length).toBeLessThanOrEqual(count * MAX_STOPPED_SHARE)
}

it('gives the result of Bash, or stops, for 100 scripts', CORE, () => expectBashResults(100))

it('gives the result of Bash, or stops, for 1,000 scripts', { timeout: 900_000 }, () =>
  expectBashResults(1000),
)
