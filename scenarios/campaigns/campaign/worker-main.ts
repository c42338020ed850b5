// A campaign worker process.
import { enableCompileCache } from 'node:module'
import { serveCalls } from '../../../src/real/child-calls.ts'
import type * as Runner from './run-seed.ts'

export type WorkerCalls = typeof calls

const calls = {
  async run(request: Runner.SeedRequest, runner = new URL('run-seed.ts', import.meta.url).href) {
    const { runSeed } = (await import(runner)) as typeof Runner
    return runSeed(request)
  },
}

enableCompileCache()
// Stack traces of rejected requests cost a tenth of the run time. `--seed` still has them.
Error.stackTraceLimit = 0
serveCalls(calls)
