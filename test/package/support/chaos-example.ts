import type { ScenarioReport } from '../../../scenarios/chaos/index.ts'
import { UserProject } from './user-project.ts'

/** A relay copies each record, so a baseline would only take time. The guide runs with one. */
const RELAY = '--input orders --output invoices --no-baseline'

/**
 * Runs both versions of an application in examples/chaos. In `command`, `%` stands for the version.
 * Returns the cause of each violation, or else the verdict.
 */
export async function runChaosExample(name: string, flags: string, command: string, flow = RELAY) {
  const project = await UserProject.shared()
  project.copy(`examples/chaos/${name}`)
  const outcomeOf = async (version: string, runs: number) => {
    const options = `${flow} ${flags} --runs ${runs} --shrink 0 --json`
    const app = command.replace('%', version)
    const output = await project.run(`kafkette chaos ${options} -- ${app} 2>/dev/null || true`)
    const { violation, error, verdict } = (JSON.parse(output) as ScenarioReport).runs.at(-1)!
    if (violation?.cause === 'unknown') throw new Error(`No cause for ${JSON.stringify(violation)}`)
    return violation?.cause ?? error ?? verdict
  }
  // A seed does not fix the application's timing, so the bug gets a few chances to show.
  return { buggy: await outcomeOf('buggy', 3), fixed: await outcomeOf('fixed', 1) }
}
