// A search runs thousands of schedules in one process.
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { ROOT } from '../../tools/build/manifest.ts'
import { RELAY, service } from '../support/simulated-service.ts'
import { CORE } from '../support/tiers/core-tests.ts'

const PROGRAM = join(ROOT, 'test/support/sandbox/search-memory.ts')
const SCENARIO = {
  app: ['node', 'app.mjs'],
  input: 'orders',
  cluster: { brokers: 1 },
  expect: { output: 'invoices', guarantee: 'at-least-once' },
}

it('frees its runs, also if the service listens to a combined signal', CORE, async () => {
  const { cwd } = service(`const stopping = new AbortController()
    AbortSignal.any([stopping.signal]).addEventListener('abort', () => consumer.stop())
    process.on('SIGINT', () => stopping.abort())
    ${RELAY}`)
  const args = [PROGRAM, JSON.stringify(SCENARIO)]
  const { stdout } = await promisify(execFile)(process.execPath, args, { cwd })

  // Node's caches can reference the first and the latest of the 12 runs.
  expect(stdout).toMatch(/^[0-3]\n$/)
})
