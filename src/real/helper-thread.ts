import { availableParallelism } from 'node:os'
import { extname } from 'node:path'
import type { Worker, WorkerOptions } from 'node:worker_threads'

/**
 * Starts a file of this directory on a thread that does not keep the process alive. Returns null
 * with one core, or if Node's permission model forbids threads.
 */
export function startHelperThread(name: string, options: WorkerOptions): Worker | null {
  const isForbidden = 'permission' in process && !process.permission.has('worker')
  if (availableParallelism() < 2 || isForbidden) return null

  const { Worker } = process.getBuiltinModule('node:worker_threads')
  const file = new URL(`${name}${extname(import.meta.url)}`, import.meta.url)
  const worker = new Worker(file, {
    ...options,
    execArgv: [],
    resourceLimits: { maxYoungGenerationSizeMb: 2 },
  })
  worker.unref()
  return worker
}
