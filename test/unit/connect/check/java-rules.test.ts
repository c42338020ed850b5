import { expect, it } from 'vitest'
import { javaProblem } from '../../../../connect/check/java-rules.ts'
import { POSTGRES } from './check-files.ts'

it.each([
  ['verify-ca', undefined],
  ['VERIFY-CA', undefined],
  ['verify', 'unknown-choice'],
])('checks %s against choices with a hyphen', (text, kind) => {
  expect(javaProblem(POSTGRES['connector.class'], 'database.sslmode', text)?.kind).toBe(kind)
})
