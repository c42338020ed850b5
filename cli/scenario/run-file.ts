import { basename } from 'node:path'
import { defineScenario, type Scenario } from '../../scenarios/chaos/index.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { importDefault } from '../../src/real/import-default.ts'
import { guardExit } from '../guard-exit.ts'
import { writeOutput } from '../../src/real/output-file.ts'
import { runAndReport } from './run-and-report.ts'
import type { RunFlags } from './run-flags.ts'

const EXIT_DELAY_MS = 1000

/** Runs the scenario that a module exports by default. */
export async function runFile(path: string, flags: RunFlags): Promise<void> {
  // An earlier report must not survive a file that does not load.
  if (flags.junit !== undefined) writeOutput('--junit', flags.junit, '')
  const scenario = await guardExit('scenario', () => loadScenario(path))
  const name = scenario.name ?? basename(path).replace(/(\.scenario)?\.\w+$/, '')
  const controls = flags.negativeControls === true ? ['--negative-controls'] : []
  await runAndReport({ ...scenario, name }, flags, ['scenario', path, ...controls])
  // The scenario's code may have left a client or a timer open.
  setTimeout(() => process.exit(), EXIT_DELAY_MS).unref()
}

async function loadScenario(path: string): Promise<Scenario> {
  try {
    const scenario = (await importDefault(path)) as Scenario | undefined
    if (scenario !== undefined) return defineScenario(scenario)
  } catch (error) {
    throw new ConfigError(`${path}: ${describeLoadError(error)}`)
  }
  throw new ConfigError(`${path}: expected "export default defineScenario({ ... })"`)
}

/** A mistake in the user's code is easier to find with its line. */
function describeLoadError(error: unknown): string {
  const { code, stack = '' } = (error ?? {}) as NodeJS.ErrnoException
  if (code === 'ENOENT' || code === 'CONFIG' || code === 'ERR_MODULE_NOT_FOUND')
    return messageOf(error)
  const lines = stack
    .split('\n')
    .filter((line) => !/^\s+at .*(node:|[/\\]kafkette[/\\]dist)/.test(line))
  return lines.join('\n').trim() || messageOf(error)
}
