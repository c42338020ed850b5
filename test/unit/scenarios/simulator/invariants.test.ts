import { expect, test } from 'vitest'
import {
  invariantCode,
  invariantLabel,
  INVARIANTS,
  withInvariantCodes,
  withInvariantNames,
} from '../../../../scenarios/simulator/invariants.ts'

test('every invariant has a kebab-case name and a unique code', () => {
  const names = Object.keys(INVARIANTS)
  expect(new Set(names.map(invariantCode)).size).toBe(names.length)
  for (const name of names) expect(name).toMatch(/^[a-z]+(-[a-z]+)+$/)
})

test('a label has the name and the code, and other failures keep their text', () => {
  expect(invariantLabel('acknowledged-writes-survive')).toBe('acknowledged-writes-survive (D1)')
  expect(invariantLabel('CRASH')).toBe('CRASH')
})

test('JSON has codes in the fields that hold invariants, and is read back with names', () => {
  const report = {
    scenario: 'static-membership',
    broken: ['static-membership', 'CRASH'],
    evaluated: { 'log-matching': 3 },
    checks: [{ invariant: 'no-duplicates', evaluated: 2 }, { invariant: null }],
  }
  const json = JSON.stringify(report, withInvariantCodes)
  expect(JSON.parse(json)).toEqual({
    scenario: 'static-membership',
    broken: ['G8', 'CRASH'],
    evaluated: { R1: 3 },
    checks: [{ invariant: 'P1', evaluated: 2 }, { invariant: null }],
  })
  expect(JSON.parse(json, withInvariantNames)).toEqual(report)
})
