import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'

const PROGRAM = fileURLToPath(new URL('./search-memory.ts', import.meta.url))

/** Node's caches can reference the first and the latest runs. */
export const CACHED_RUNS = 3

/** Simulates a consumer of "orders" about twelve times, and counts the runs that stay in memory. */
export async function countRetainedRuns(cwd: string, args: string[], target: object) {
  const scenario = {
    app: ['node', ...args],
    input: 'orders',
    cluster: { brokers: 1 },
    expect: { ...target, guarantee: 'at-least-once' },
  }
  const words = [PROGRAM, JSON.stringify(scenario)]
  const { stdout } = await promisify(execFile)(process.execPath, words, { cwd })

  return Number.parseInt(stdout)
}
