import { readFileSync } from 'node:fs'
import { registerHooks } from 'node:module'
import { basename } from 'node:path'
import { pathToFileURL } from 'node:url'
import { defineScenario, type Scenario } from '../../chaos/index.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { resolveProvided } from '../../src/real/user-module.ts'
import { guardExit } from '../guard-exit.ts'
import { writeJUnit } from '../junit-file.ts'
import { runAndReport } from './run-and-report.ts'
import type { RunFlags } from './run-flags.ts'

const EXIT_DELAY_MS = 1000

/** Runs the scenario that a module exports by default. */
export async function runFile(path: string, flags: RunFlags): Promise<void> {
  // An earlier report must not survive a file that does not load.
  if (flags.junit !== undefined) writeJUnit(flags.junit, '')
  const scenario = await guardExit('scenario', () => loadScenario(path))
  const name = scenario.name ?? basename(path).replace(/(\.scenario)?\.\w+$/, '')
  const controls = flags.negativeControls === true ? ['--negative-controls'] : []
  await runAndReport({ ...scenario, name }, flags, ['scenario', path, ...controls])
  // The scenario's code may have left a client or a timer open.
  setTimeout(() => process.exit(), EXIT_DELAY_MS).unref()
}

async function loadScenario(path: string): Promise<Scenario> {
  try {
    const loaded = (await importFile(path)).default
    // A CommonJS module that was compiled from an ES module has one more level.
    const scenario = loaded?.default ?? loaded
    if (scenario !== undefined) return defineScenario(scenario)
  } catch (error) {
    throw new ConfigError(`${path}: ${describeLoadError(error)}`)
  }
  throw new ConfigError(`${path}: expected "export default defineScenario({ ... })"`)
}

/** `npm init` makes a project CommonJS, in which Node would reject `import` in a .ts or .js file. */
async function importFile(
  path: string,
): Promise<{ readonly default?: Scenario & { readonly default?: Scenario } }> {
  const isModule = /^\s*export default\b/m.test(readFileSync(path, 'utf8'))
  const href = pathToFileURL(path).href
  const format = path.endsWith('ts') ? 'module-typescript' : 'module'
  const hooks = registerHooks({
    resolve: (specifier, context, next) => {
      const resolved = resolveProvided(specifier, context, next)
      return isModule && specifier === href ? { ...resolved, format } : resolved
    },
  })
  try {
    return (await import(href)) as Awaited<ReturnType<typeof importFile>>
  } finally {
    hooks.deregister()
  }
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
