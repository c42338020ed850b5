// Simulates every scenario with random seeds in one process, and exits with 1 if any run fails.
//
//   node tools/scenario-seeds.ts [--count 30] [--shift] [scenario...]
//
// `--shift` also shifts the fault times, as `kafkette scenario --seeds` does.
import { randomInt } from 'node:crypto'
import { parseArgs } from 'node:util'
import { PLANS } from '../scenarios/catalogue/catalogue.ts'
import { jittered } from '../scenarios/catalogue/lib/jitter.ts'
import { runPlanScenario } from '../scenarios/catalogue/lib/plan-run.ts'

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { count: { type: 'string', default: '30' }, shift: { type: 'boolean', default: false } },
})
if (!/^[1-9]\d*$/.test(values.count)) {
  throw new Error(`--count must be a positive integer, not "${values.count}"`)
}
const simulated = PLANS.filter(({ modes }) => modes.includes('sim'))
const unknown = positionals.find((name) => !simulated.some((each) => each.name === name))
if (unknown !== undefined) throw new Error(`There is no simulated scenario "${unknown}"`)
const selected = simulated.filter(
  ({ name }) => positionals.length === 0 || positionals.includes(name),
)

// Each seed runs all scenarios, so an interrupted sweep has covered them evenly.
for (let round = 0; round < Number(values.count); round += 1) {
  const seed = randomInt(1_000_000)
  let passed = 0
  for (const scenario of selected) {
    const plan = scenario.plan(seed)
    const choice = { mode: 'sim', seed, bootstrapServers: null, onNotice: () => undefined } as const
    const { report } = await runPlanScenario(scenario, values.shift ? jittered(plan) : plan, choice)
    if (report.verdict === 'pass') {
      passed += 1
      continue
    }
    const flag = values.shift ? `--seeds ${seed}..${seed}` : `--seed ${seed}`
    console.log(`FAIL ${scenario.name} --mode sim ${flag}: ${report.broken}: ${report.reason}`)
    process.exitCode = 1
  }
  const { user, system } = process.cpuUsage()
  const cpu = `${Math.round((user + system) / 1e6)} s of CPU time so far`
  console.log(`Seed ${seed}: ${passed} of ${selected.length} scenarios passed, ${cpu}`)
}
