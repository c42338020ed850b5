// Runs the simulated scenarios in Node and in the playground's worker in Chromium, and compares their
// trace hashes. Usage: node tools/page-hashes.ts [--seed N] [SCENARIO...]
import { launchChromium } from '../bench/support/chromium.ts'
import { parseArgs } from 'node:util'
import { createPage } from '../teaching/playground/page/playground-page.ts'
import { createKafkajs } from '../scenarios/campaigns/kafkajs/kafkajs-actor.ts'
import { withGzip } from '../teaching/playground/scenarios/page-compression.ts'
import { PLANS } from '../scenarios/catalogue/catalogue.ts'
import { runPlanAsync } from '../scenarios/simulator/run/run-plan.ts'
import { ensureDashboard } from './build/on-demand.ts'
import { playScenario } from './page-hashes/scenario-in-page.ts'

const { values, positionals } = parseArgs({
  options: { seed: { type: 'string', default: '1' } },
  allowPositionals: true,
})
const seed = Number(values.seed)
const simulated = PLANS.filter(({ modes }) => modes.includes('sim'))
const unknown = positionals.find((name) => !simulated.some((each) => each.name === name))
if (unknown !== undefined) throw new Error(`There is no simulated scenario "${unknown}"`)
const scenarios = simulated.filter(
  ({ name }) => positionals.length === 0 || positionals.includes(name),
)

ensureDashboard()
await using browser = await launchChromium()
const page = await browser.newPage()
await page.setContent((await createPage([], undefined)).html)
let failures = 0
for (const scenario of scenarios) {
  const { verdict, traceHash, notes } = await playScenario(page, scenario.name, seed)
  const plan = scenario.plan(seed)
  // Unless the page says that it has adapted the plan, it must match `kafkette scenario`.
  const isAdapted = notes.length > 0
  const inNode = await runPlanAsync(isAdapted ? withGzip(plan) : plan, {
    createKafkajs,
  })
  const isEqual = traceHash === inNode.traceHash
  if (!isEqual) failures += 1
  const columns = [isEqual ? 'equal  ' : 'DIFFERS', scenario.name.padEnd(32), verdict]
  console.log([...columns, ...(isAdapted ? ['(adapted)'] : [])].join(' '))
}
console.log(`${scenarios.length - failures} of ${scenarios.length} trace hashes are equal`)
process.exitCode = failures === 0 ? 0 : 1
