import { assertRuntimeSupports } from '../../src/real/runtime-limits.ts'
import { BLOCKED_WARNING, ignoreWarnings } from '../ignore-warnings.ts'
import { readChaosSettings } from './chaos-compose.ts'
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
    assertRuntimeSupports('service-simulation')
    const { runSimulation } = await import('./run-simulation.ts')
    const { flags, settings } = await readChaosSettings(given)
    return runSimulation(chaosScenario(command, flags, settings, process.env), flags, command)
  }

  const { flags: scheduled, notice } = chooseSchedule(given, typed)
  const { flags, settings } = await readChaosSettings(scheduled)
  const scenario = chaosScenario(command, flags, settings, process.env)
  if (notice !== undefined) process.stderr.write(`${notice}\n`)
  await runAndReport(scenario, flags, ['chaos', ...scenarioWords(flags), '--', ...command])
}
