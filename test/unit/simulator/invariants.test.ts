import { expect, test } from 'vitest'
import { invariantLabel, invariantName, INVARIANTS } from '../../../simulator/invariants.ts'

test('every invariant has a unique kebab-case name', () => {
  const names = Object.keys(INVARIANTS).map(invariantName)
  expect(new Set(names).size).toBe(names.length)
  for (const name of names) expect(name).toMatch(/^[a-z]+(-[a-z]+)+$/)
})

test('a label has the name and the code, and other failures keep their text', () => {
  expect(invariantLabel('D1')).toBe('acknowledged-writes-survive (D1)')
  expect(invariantLabel('CRASH')).toBe('CRASH')
})
