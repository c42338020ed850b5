import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { PLANS, SCENARIOS } from '../../../../../scenarios/catalogue/catalogue.ts'
import { STANDARD_FIGURES } from '../../../../../scenarios/catalogue/lib/figures.ts'
import { listJson } from '../../../../../scenarios/catalogue/lib/list.ts'
import type { PlanReport } from '../../../../../scenarios/catalogue/lib/plan-run.ts'
import { currentName, releasedName } from '../../../../../scenarios/catalogue/lib/released-names.ts'
import { planResult } from '../../../../../scenarios/catalogue/lib/plan-report-text.ts'

/** The figures, expectations and negative controls of release 0.1.0. */
const RELEASED = new URL('../../../../compatibility/scenario-names.txt', import.meta.url)

it('keeps every released name in the JSON output', async () => {
  const list = JSON.parse(await listJson(SCENARIOS)) as { expect: string[]; twins: string[] }[]
  const figures = [...STANDARD_FIGURES, ...PLANS.flatMap((plan) => plan.figures)]
  const written = new Set([
    ...list.flatMap((row) => [...row.expect, ...row.twins]),
    ...figures.map(({ name }) => releasedName(name)),
  ])
  const released = readFileSync(RELEASED, 'utf8').trimEnd().split('\n')
  expect(released.filter((name) => !written.has(name))).toEqual([])
})

it('uses released names only in JSON and in the verdict line', () => {
  const name = 'acks=all writes are rejected'
  const report: PlanReport = {
    scenario: 'example',
    mode: 'sim',
    seed: 1,
    verdict: 'fail',
    broken: name,
    reason: '0 sends',
    traceHash: null,
    tookMs: 0,
    virtualMs: 0,
    lesson: '',
    skipped: [],
    expectations: [{ name, isMet: false, detail: '0 sends' }],
    invariants: {},
    outcomes: [],
    figures: { acknowledged: 7 },
    timeline: [],
    history: [],
  }
  const result = planResult(report, false)
  const broken = 'acks=all is refused'
  expect(currentName(broken)).toBe(name)
  expect(result.broken).toBe(broken)
  expect(JSON.parse(result.json)).toMatchObject({
    broken,
    expectations: [{ name: broken }],
    figures: { acked: 7 },
  })
  for (const text of [result.text, result.files()['story.md']!]) {
    const lines = text.trimEnd().split('\n')
    expect(lines.pop()).toContain(`(${broken})`)
    expect(lines.join('\n')).toContain('acknowledged: 7')
    expect(lines.join('\n')).not.toContain(broken)
  }
})
