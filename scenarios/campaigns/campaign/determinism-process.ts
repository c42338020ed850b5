import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { messageOf } from '../../../src/base/errors.ts'
import { PLAIN, type DeterminismTask, type Environment } from './determinism.ts'
import type { PlainSources } from './plain-sources.ts'
import type { SeedTrace } from './run-seed.ts'

const MAIN = fileURLToPath(new URL('determinism-main.ts', import.meta.url))
const ROOT = fileURLToPath(new URL('../../..', import.meta.url))
const MAX_OUTPUT_BYTES = 64 * 1024 * 1024
const LIMIT_MS = 600_000
const OTHER_NODES = [22, 24, 26] as const

const run = promisify(execFile)

/** Runs a task in a fresh process. */
export async function runInProcess(
  task: DeterminismTask,
  where: Environment,
  { plain, signal }: { readonly plain: PlainSources; readonly signal: AbortSignal },
): Promise<readonly SeedTrace[]> {
  const main = where.isPlain ? plain.pathOf(MAIN) : MAIN
  const args = [
    ...where.execArgv,
    '--disable-warning=ExperimentalWarning',
    main,
    JSON.stringify(task),
  ]
  const { stdout } = await run(where.execPath ?? process.execPath, args, {
    cwd: ROOT,
    env: { ...process.env, ...where.env },
    maxBuffer: MAX_OUTPUT_BYTES,
    timeout: LIMIT_MS,
    signal,
  })
  return JSON.parse(stdout) as readonly SeedTrace[]
}

/** Returns the other supported Node versions, with a message for each one that is unavailable. */
export async function otherNodes(
  signal: AbortSignal,
): Promise<{ readonly found: readonly Environment[]; readonly skipped: readonly string[] }> {
  const found: Environment[] = []
  const skipped: string[] = []
  for (const major of OTHER_NODES) {
    if (process.versions.node.startsWith(`${major}.`)) continue
    try {
      const script = 'process.stdout.write(process.execPath)'
      const args = ['--yes', `node@${major}`, '-e', script]
      const { stdout } = await run('npx', args, { timeout: LIMIT_MS, signal })
      found.push({ ...PLAIN, name: `Node ${major}`, execPath: stdout.trim() })
    } catch (error) {
      const why = messageOf(error).split('\n', 1)[0] ?? ''
      skipped.push(`Skipped Node ${major} because "npx --yes node@${major}" failed: ${why}`)
    }
  }
  return { found, skipped }
}
