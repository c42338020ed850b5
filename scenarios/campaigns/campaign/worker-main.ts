import { enableCompileCache } from 'node:module'
import type { RunnerModule, SeedRequest } from './worker-process.ts'

// A campaign worker process. It runs the requested seeds one at a time, using the runner module
// named by its argument, and exits with its parent.

enableCompileCache()
// Stack traces of rejected requests cost a tenth of the run time. `--seed` still has them.
Error.stackTraceLimit = 0
const [runner = new URL('run-seed.ts', import.meta.url).href] = process.argv.slice(2)
const { runSeed } = (await import(runner)) as RunnerModule
let last: Promise<void> = Promise.resolve()

process.on('message', (request: SeedRequest) => {
  last = last.then(async () => {
    process.send?.(await runSeed(request))
  })
})
process.on('disconnect', () => process.exit())
// Ctrl-C reaches the entire process group, and the parent decides how to handle it.
process.on('SIGINT', () => undefined)
