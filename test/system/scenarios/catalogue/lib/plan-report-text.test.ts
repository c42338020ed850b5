import { expect, it, onTestFinished } from 'vitest'
import { formatTestCases } from '../../../../../scenarios/chaos/report-junit.ts'
import { startCluster } from '../../../../../fixture/index.ts'
import { LOSES_NOTHING } from '../../../../../scenarios/catalogue/lib/expectation.ts'
import { at, topic } from '../../../../../scenarios/catalogue/lib/plan-builders.ts'
import { planResult } from '../../../../../scenarios/catalogue/lib/plan-report-text.ts'
import { runPlanScenario } from '../../../../../scenarios/catalogue/lib/plan-run.ts'
import { failover } from '../../../../../scenarios/catalogue/replication/failover.ts'
import { CHOICE } from '../../../../catalogue/simulated.ts'

it('names the skipped faults and unchecked expectations in every format', async () => {
  const k = await startCluster({ brokers: 1 })
  onTestFinished(() => k.stop())
  const topics = [topic('t', { partitions: 1, rf: 1, minIsr: 1 })]
  const faults = [at(0, 'kill', 'b1')]
  const plan = { ...failover.plan(1), topics, workload: [], faults, chaosMs: 0 }
  const choice = { ...CHOICE, mode: 'kafka', bootstrapServers: k.bootstrapServers } as const

  const { report } = await runPlanScenario({ ...failover, expect: [LOSES_NOTHING] }, plan, choice)
  const result = planResult(report, false)

  const warning =
    'The verdict excludes 1 of 1 expectations, which were not checked because faults were skipped (kill): no acknowledged record is lost'
  expect(result.text).toContain(warning)
  expect(result.files()['story.md']).toContain(`${warning}\nverdict: pass`)
  expect(JSON.parse(result.json)).toMatchObject({ verdict: 'pass', skipped: ['crash'], warning })
  const xml = formatTestCases('failover', [result.testCase])
  expect(xml).toContain('skipped="1"')
  expect(xml).toContain(`<skipped message="${warning}">`)
})
