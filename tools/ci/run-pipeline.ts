import { rmSync } from 'node:fs'
import { listNames, type Pipeline } from './pipeline.ts'
import { planRun, UsageError, type Plan } from './plan.ts'
import { Scheduler } from './scheduler.ts'
import { StepProcesses } from './step-processes.ts'
import { createWorkDirectory } from './work-directory.ts'

const EXIT_CODES = { passed: 0, failed: 1, usage: 2, interrupted: 130 }

/** Follows the arguments of `.ci/run`, and resolves with its exit code. */
export async function runPipeline(pipeline: Pipeline, args: readonly string[]): Promise<number> {
  if (args.some((word) => ['-h', '--help', '--list'].includes(word))) {
    console.log(formatUsage(pipeline))
    return EXIT_CODES.passed
  }

  try {
    return await runPlan(planRun(pipeline, args))
  } catch (error) {
    if (!(error instanceof UsageError)) throw error

    console.error(`${error.message}\n${formatUsage(pipeline)}`)
    return EXIT_CODES.usage
  }
}

async function runPlan(plan: Plan): Promise<number> {
  const directory = createWorkDirectory()
  const scheduler = new Scheduler(plan, new StepProcesses(directory, plan.isComplete), console.log)

  let failureCode = EXIT_CODES.failed
  const interrupt = (): void => {
    failureCode = EXIT_CODES.interrupted
    void scheduler.stop()
  }
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, interrupt)
  // The reader of the output has closed its pipe.
  process.stdout.on('error', interrupt)

  try {
    return (await scheduler.run()) ? EXIT_CODES.passed : failureCode
  } finally {
    rmSync(directory, { recursive: true, force: true })
  }
}

function formatUsage(pipeline: Pipeline): string {
  return `Usage: .ci/run [--keep-going] [--all | STEP...]
Runs the default steps, all steps or the named ones, and installs what they need.
A name such as "package" stands for every step that begins with it and a colon.
Stops at the first failure, or with --keep-going reports every step that fails.
Default steps: ${listNames(pipeline.default.steps).join(' ')}
Additional steps: ${listNames(pipeline.additional.steps).join(' ')}`
}
