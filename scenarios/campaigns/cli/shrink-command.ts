import { mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { invariantLabel } from '../../simulator/invariants.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import { createProgress } from '../campaign/progress.ts'
import { runAnyPlan } from '../campaign/run-seed.ts'
import type { Plan } from '../../simulator/plan/plan.ts'
import { printSchedule } from '../../simulator/plan/plan-file.ts'
import type { RunObserver } from '../../simulator/run/run-plan.ts'
import type { RunResult } from '../../simulator/run/run-result.ts'
import { failureOf, shrinkPlan, type Shrunk } from '../../simulator/shrink/shrink-plan.ts'
import type { SimOptions } from './options.ts'
import { runWithReport } from './run-report.ts'
import { checkOutputs, writeOutput } from '../../../src/real/output-file.ts'

const MAX_RUNS = 300

/**
 * Minimizes a failing plan, saves it as a schedule with a Markdown report beside it, and prints its
 * timeline. Returns true if the plan passes, in which case there is nothing to shrink.
 */
export async function shrinkCommand(
  options: SimOptions,
  plan: Plan,
  observer?: RunObserver,
): Promise<boolean> {
  const file = typeof options.shrink === 'string' ? options.shrink : `${plan.name}.schedule.json`
  checkOutputs(
    [
      { option: '--shrink', path: file, format: 'schedule' },
      { option: '--shrink', path: reportFile(file), format: 'timeline' },
    ],
    options.replay === undefined ? [] : [{ option: '--replay', path: options.replay }],
  )

  const limitMs = options.wallLimit * 1000
  const first = await runAnyPlan(plan, { observer })
  if (first.verdict === 'pass') {
    process.stdout.write(`${plan.name} passes, so there is nothing to shrink\n`)
    return true
  }
  const fromMs = performance.now()
  const progress = createProgress(MAX_RUNS, 'runs')
  const shrunk = await shrinkPlan(first, {
    run: tolerantRun,
    maxRuns: MAX_RUNS,
    isOutOfTime: () => performance.now() - fromMs > limitMs,
    onProgress: ({ runs, plan: smallest }) => {
      progress.show(runs, sizeOf(smallest))
    },
  })
  progress.end()
  const report = await runWithReport(shrunk.plan, { observer })
  mkdirSync(dirname(file), { recursive: true })
  const { verdict, invariant } = shrunk.result
  writeOutput(
    '--shrink',
    file,
    printSchedule({ plan: shrunk.plan, expect: { verdict, invariant } }),
  )
  writeOutput('--shrink', reportFile(file), report.markdown)
  process.stdout.write(`${summary(plan, shrunk, file)}\n\n${report.text}\n`)
  return false
}

function reportFile(file: string): string {
  return file.replace(/(?:\.json)?$/, '.md')
}

/** Returns null if shrinking has made the plan invalid. */
async function tolerantRun(plan: Plan): Promise<RunResult | null> {
  try {
    return await runAnyPlan(plan)
  } catch (error) {
    if (error instanceof ConfigError) return null
    throw error
  }
}

function summary(plan: Plan, shrunk: Shrunk, file: string): string {
  const others = [...shrunk.others.keys()]
  return [
    `${describe(failureOf(shrunk.result))}: reduced from ${sizeOf(plan)} to ${sizeOf(shrunk.plan)} in ${shrunk.runs} runs`,
    ...others.map(
      (other) => `a different failure also occurred while shrinking: ${describe(other)}`,
    ),
    `schedule: ${file}`,
    `replay: npm run sim -- --replay ${file}`,
  ].join('\n')
}

/** Adds the invariant's code to a failure such as `fail safe-truncation`. */
function describe(failure: string): string {
  return failure.split(' ').map(invariantLabel).join(' ')
}

function sizeOf({ faults, workload, cluster }: Plan): string {
  const { layout, brokers, controllers } = cluster
  const nodes = layout === 'combined' ? brokers : brokers + controllers
  return `${faults.length} faults, ${workload.length} clients, ${nodes} nodes`
}
