// A setup file that fails a test if it starts a process or opens a socket.
import { aroundAll, beforeEach } from 'vitest'
import { assertNoSystemCalls } from './system-calls.ts'

// These callbacks run in reverse order, so the check follows the test's own clean-up.
beforeEach(({ onTestFinished }) => onTestFinished(assertNoSystemCalls))

aroundAll(async (runFile) => {
  await runFile()
  assertNoSystemCalls()
})
