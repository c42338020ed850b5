// Grades each starter and its solution with the installed package, in every language.
// Needs Python, Java 25 and Maven.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import type { Grade } from '../../../teaching/exercises/grade.ts'
import { LANGUAGE_NAMES, LANGUAGES } from '../../../teaching/exercises/languages.ts'
import { readExercises } from '../../../teaching/exercises/manifest.ts'
import { ROOT } from '../../../tools/build/manifest.ts'
import { readReplay } from '../../support/replay-file.ts'
import { coreIf } from '../../support/tiers/core-tests.ts'
import { UserProject } from '../support/user-project.ts'

const SOLUTIONS = 'test/vectors/exercise-solutions'
const IN_EVERY_RUN = 'retry-duplicates'
/** What each starter's report must show, so that it fails for its own mistake. */
const FAILURES: Record<string, { kind: string | RegExp; evidence: RegExp }> = {
  'ignored-send': { kind: 'lost', evidence: /UNKNOWN_SERVER_ERROR/ },
  'order-by-key': { kind: 'check', evidence: /both had the key .* in "orders", but went to/ },
  rebalance: { kind: 'lost', evidence: /Force a rebalance/ },
  'early-commit': {
    kind: 'lost',
    evidence: /offset was committed|OffsetCommit .*: committed\. Produce/,
  },
  // On a busy machine, the time limit can end the crash loop first.
  'poison-record': { kind: /crashed|stalled/, evidence: /never gets past the record/ },
  acks: { kind: 'lost', evidence: /did not wait for replication/ },
  'retry-duplicates': { kind: 'duplicated', evidence: /retried a request/ },
  transaction: { kind: 'duplicated', evidence: /committed separately/ },
}

const NAMES = readExercises(join(ROOT, 'examples/exercises')).map(({ name }) => name)

describe.each(LANGUAGE_NAMES)('in %s', (language) => {
  const { install, fileOf } = LANGUAGES[language]
  let project: UserProject

  beforeAll(async () => {
    project = await UserProject.shared()
    await project.run(`kafkette exercise init course --language ${language}`)
    await project.run(['cd course', ...install].join('\n'))
  })

  async function grade(name: string, exitCode: number): Promise<Grade> {
    await project.run(`cd course && kafkette exercise run ${name} --json > ../grade.json`, exitCode)
    return (JSON.parse(project.read('grade.json')) as { exercises: Grade[] }).exercises[0]!
  }

  it('has a solution for each exercise', () => {
    const expected = NAMES.map((name) => fileOf(name).replace(/.*\//, ''))
    expect(readdirSync(join(ROOT, SOLUTIONS, language)).toSorted()).toEqual(expected.toSorted())
  })

  for (const name of NAMES) {
    it(
      `${name} fails for its mistake, and its solution passes`,
      coreIf(name === IN_EVERY_RUN),
      async () => {
        const { run, reasons, replay } = await grade(name, 1)
        expect(reasons.join('\n')).toMatch(FAILURES[name]!.evidence)
        expect(run?.violation?.kind).toMatch(FAILURES[name]!.kind)
        expect(reasons.length).toBeLessThanOrEqual(3)
        expect(replay).toMatch(/\.html$/)
        const { outcome } = readReplay(replay!)
        expect(outcome).toMatchObject({ verdict: 'fail', details: reasons.slice(1) })

        const file = fileOf(name)
        project.copy(join(SOLUTIONS, language, file.replace(/.*\//, '')), join('course', file))
        expect(await grade(name, 0)).toMatchObject({ isSolved: true, reasons: [], replay: null })
      },
    )
  }
})
