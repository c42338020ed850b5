import { expect, it } from 'vitest'
import { originalProblem } from '../../../../connect/check/java-rules.ts'
import { POSTGRES } from './check-files.ts'

it.each([
  ['verify-ca', undefined],
  ['VERIFY-CA', undefined],
  ['verify', 'unknown-choice'],
])('checks %s against choices with a hyphen', (text, kind) => {
  expect(originalProblem(POSTGRES['connector.class'], 'database.sslmode', text)?.kind).toBe(kind)
})
