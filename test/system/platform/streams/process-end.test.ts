import { execFile } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { PATIENCE_MS } from '../../../support/eventually.ts'
import { TestApplication } from '../../../support/streams/test-application.ts'

const SCRIPT = fileURLToPath(new URL('../../../support/streams/closing-script.ts', import.meta.url))

it.each([
  ['close', 'NOT_RUNNING'],
  ['kill', 'NOT_RUNNING'],
  ['fail', 'ERROR'],
])('runs under fake timers, and lets the process end after %s', async (ending, state) => {
  await using app = await TestApplication.create()
  await app.produceKeys(['skip', 'a'])
  const args = [SCRIPT, app.k.bootstrapServers, app.stateDir, ending]
  const output = await promisify(execFile)(process.execPath, args, { timeout: PATIENCE_MS })
  expect(output.stdout).toBe(`${state}\n`)
  expect(output.stderr).toContain(`WARN [streams app-${ending}] Skipped a record.`)
  expect(output.stderr.includes('ERROR [streams')).toBe(state === 'ERROR')
})
