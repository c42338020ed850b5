import { execFileSync } from 'node:child_process'
import { closeSync, openSync } from 'node:fs'
import { access, open } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { removeDirectory, temporaryDirectory } from '../../../../src/real/data-directory.ts'
import { ThreadPoolWatch } from '../../../../src/real/thread-pool.ts'
import { eventually } from '../../../support/eventually.ts'

it.skipIf(process.platform === 'win32')(
  'fails only the calls that wait for a full pool',
  async () => {
    const directory = temporaryDirectory()
    const fifo = join(directory, 'fifo')
    execFileSync('mkfifo', [fifo])

    // Opening a FIFO blocks a thread until it has a writer.
    const threads = Number(process.env['UV_THREADPOOL_SIZE'] ?? 4)
    const blocked = Array.from({ length: threads }, () => open(fifo))
    const watch = new ThreadPoolWatch(10)

    try {
      await expect(watch.guard(access(fifo))).rejects.toMatchObject({
        code: 'THREAD_POOL',
        message: expect.stringContaining('UV_THREADPOOL_SIZE'),
      })
      expect(await watch.guard(Promise.resolve('unaffected'))).toBe('unaffected')
    } finally {
      const writer = openSync(fifo, 'r+')
      for (const file of await Promise.all(blocked)) await file.close()
      closeSync(writer)
      removeDirectory(directory)
    }

    await eventually(() => expect(watch.problem).toBeNull())
    watch.stop()
  },
)
