// Each test breaks an operation that `kafkette server` uses only under load.
import { expect, it } from 'vitest'
import { eventually } from '../../support/eventually.ts'
import { MAIN } from '../../support/process/cli-process.ts'
import { LoadedServer } from '../../support/process/loaded-server.ts'

const NO_WRITE_THREAD = /Logs are written on the main thread/
const NO_SCAN_THREAD = /Compressed batches are validated on one thread/

/** Runs `code` instead of the thread's third write. */
function atThirdWrite(code: string): string {
  return `
    import fs from 'node:fs'
    import { syncBuiltinESMExports } from 'node:module'
    const { writevSync } = fs
    let count = 0
    fs.writevSync = (fd, chunks, position) => {
      if (++count === 3) { ${code} }
      return writevSync(fd, chunks, position)
    }
    syncBuiltinESMExports()`
}

it.each([
  {
    failure: 'no thread can be created',
    mainThreadCode: `process.getBuiltinModule('node:worker_threads').Worker = class {
      constructor() { throw new Error('EAGAIN') }
    }`,
    warnings: [NO_WRITE_THREAD, NO_SCAN_THREAD],
  },
  {
    failure: 'the threads exit at their start',
    helperThreadCode: 'process.exit(1)',
    warnings: [NO_WRITE_THREAD, NO_SCAN_THREAD],
  },
  {
    failure: 'a write throws on the thread',
    helperThreadCode: atThirdWrite(`throw new TypeError('shared memory')`),
    warnings: [NO_WRITE_THREAD],
  },
  {
    failure: 'the thread exits in the middle of a write',
    helperThreadCode: atThirdWrite(
      `writevSync(fd, [chunks[0].subarray(0, 9)], position); process.exit(1)`,
    ),
    warnings: [NO_WRITE_THREAD],
  },
])('warns and keeps every batch if $failure', async ({ warnings, ...code }) => {
  await using server = await LoadedServer.start({ main: MAIN, ...code })

  await eventually(async () => {
    await server.produce(5)
    for (const warning of warnings) expect(server.output).toMatch(warning)
  })
  await server.produce(5)

  await server.expectIntactLogs()
})
