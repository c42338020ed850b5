import type { Scenario } from '../../scenarios/chaos/index.ts'
import { simulate, type SimulatedScenario } from '../../scenarios/chaos/simulation/index.ts'
import { scenarioWords, SEARCH_FLAGS, type ChaosFlags } from './chaos-flags.ts'
import { rerunCommand, reportRun } from './run-and-report.ts'
import type { CommandLine } from './next-command.ts'

/** Runs `kafkette chaos --simulate`, prints its report and sets the exit code. */
export async function runSimulation(
  given: Scenario,
  flags: ChaosFlags,
  line: CommandLine,
): Promise<void> {
  const { faults: _, ...scenario } = given
  const { seed, runs, quick, budget, pairs, sample, jobs, replay, shrink } = flags
  const { faults: kinds, skipFaults: skip, outage, duplicateInput, transactionalInput } = flags
  const search = { seed, runs, quick, budget, pairs, sample, jobs, replay, shrink }
  const faults = { kinds, skip, outage, duplicateInput, transactionalInput }

  const rerun = (ofSeed: number, value: string | null): string => {
    const omitted = value === null ? [] : SEARCH_FLAGS.map((name) => [name, undefined] as const)
    const words = scenarioWords({
      ...flags,
      ...Object.fromEntries(omitted),
      simulate: undefined,
      replay: undefined,
    })
    return rerunCommand(
      ['chaos', '--simulate', ...words, '--', ...line.command],
      ofSeed,
      value === null ? [] : ['--replay', value],
    )
  }

  await reportRun(flags, { isSimulated: true, line }, (hooks) =>
    simulate(scenario as SimulatedScenario, { ...search, ...faults, ...hooks, rerun }),
  )
}
