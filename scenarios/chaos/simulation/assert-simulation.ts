import { KafketteError } from '../../../src/base/errors.ts'
import { assertRuntimeSupports } from '../../../src/real/runtime-limits.ts'
import { formatReport } from '../report-text.ts'
import type { ScenarioReport } from '../report.ts'
import type { SimulatedScenario, SimulationOptions } from './simulation-options.ts'

/**
 * Runs the search of `kafkette chaos --simulate`, and resolves with its report if the verdict is `pass`.
 * Otherwise it rejects with `KafketteError` SCENARIO_FAILED, whose message is the text of the report and
 * whose property `report` is its data. Rejects with `ConfigError` for an invalid scenario or option.
 */
export async function assertSimulation(
  scenario: SimulatedScenario,
  options: SimulationOptions = {},
): Promise<ScenarioReport> {
  assertRuntimeSupports('service-simulation')

  const { simulate } = await import('./simulate.ts')
  const report = await simulate(scenario, options)
  if (report.verdict === 'pass') return report

  // Test runners print the enumerable properties of an error, which would repeat the message.
  const error = new KafketteError('SCENARIO_FAILED', formatReport(report))
  throw Object.defineProperty(error, 'report', { value: report })
}
