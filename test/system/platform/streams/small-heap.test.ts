import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { TestApplication } from '../../../support/streams/test-application.ts'

const SCRIPT = fileURLToPath(
  new URL('../../../support/streams/small-heap-script.ts', import.meta.url),
)

it('processes data that exceeds the heap in slices, or stops with an error', async () => {
  await using app = await TestApplication.create()
  await app.produceKeys('a')
  const args = ['--max-old-space-size=128', SCRIPT, app.k.bootstrapServers, app.stateDir]
  const { stdout } = await promisify(execFile)(process.execPath, args)
  expect(stdout.trim().split('\n')).toEqual([
    ...[40, 7].map((count) => '0123456789'.replaceAll(/./g, (endMs) => endMs.repeat(count))),
    expect.stringMatching(/in-memory store "values".* 90 MiB of its 128 MiB heap/),
    expect.stringMatching(/in-0 at offset 0.*the unsent output/),
    expect.stringMatching(/in-0 at offset 0.*the queue of an asynchronous operator/),
  ])
}, 120_000)
