import { BLOCKED_WARNING, ignoreWarnings } from '../ignore-warnings.ts'
import { readAppSettings } from './app-settings.ts'
import { checkFlags, scenarioWords, type ChaosFlags } from './chaos-flags.ts'
import { chaosScenario } from './chaos-scenario.ts'
import { chooseSchedule } from './chaos-schedule.ts'
import { runAndReport } from './run-and-report.ts'

/** `typed` is the command line between `chaos` and `--`. */
export async function runChaos(
  command: readonly string[],
  given: ChaosFlags,
  typed: readonly string[],
): Promise<void> {
  ignoreWarnings(BLOCKED_WARNING)
  checkFlags(given)

  if (given.simulate === true) {
    const { runSimulation } = await import('./run-simulation.ts')
    return runSimulation(
      chaosScenario(command, given, readAppSettings(given), process.env),
      given,
      command,
    )
  }

  const { flags, notice } = chooseSchedule(given, typed)
  const scenario = chaosScenario(command, flags, readAppSettings(flags), process.env)
  if (notice !== undefined) process.stderr.write(`${notice}\n`)
  await runAndReport(scenario, flags, ['chaos', ...scenarioWords(flags), '--', ...command])
}
