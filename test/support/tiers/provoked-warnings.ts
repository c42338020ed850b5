// A setup file for the system tests, many of which misconfigure a cluster on purpose. It prints the
// resulting warnings only if the test fails. A leak that can affect later files is always printed.
import { afterAll, beforeEach } from 'vitest'

const warnings: string[] = []
let sharesProcess = true

process.on('warning', record)
afterAll(() => void process.off('warning', record))

beforeEach(({ task, onTestFailed }) => {
  sharesProcess = task.file.projectName !== 'own-process'
  warnings.length = 0
  onTestFailed(() => void process.stderr.write(warnings.join('')))
})

function record({ name, code, message }: Error & { code?: string }): void {
  if (name !== 'KafketteWarning') return

  const line = `[${code}] ${message}\n`
  if (code === 'KAFKETTE_LEAKS' && sharesProcess) process.stderr.write(line)
  else warnings.push(line)
}
