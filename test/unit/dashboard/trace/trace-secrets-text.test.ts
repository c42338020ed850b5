import { expect, it } from 'vitest'
import { createTraceRedactor } from '../../../../dashboard/trace/trace-secrets.ts'
import { tracedCluster } from './trace-inputs.ts'
import { redactBytes } from '../../../../dashboard/trace/trace-records.ts'

const secrets = createTraceRedactor(tracedCluster(), [{ password: 'correct-hörse' }])

it('keeps a shortened text that ends with only the first letter of a secret', () => {
  expect(secrets.redact('unknown topic…')).toBe('unknown topic…')
})

it('hides a non-ASCII setting in UTF-8 bytes', () => {
  expect(String(redactBytes(secrets, Buffer.from('für correct-hörse')))).toBe('für [hidden]')
})
