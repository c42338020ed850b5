import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { faultReference } from '../../../tools/fault-reference.ts'
import { invariantReference } from '../../../tools/invariant-reference.ts'
import { mutantReference } from '../../../tools/mutant-reference.ts'

test.each([
  ['faults.md', faultReference],
  ['invariants.md', invariantReference],
  ['mutants.md', mutantReference],
])('docs/reference/%s is up to date (npm run generate)', (name, generate) => {
  const file = new URL(`../../../docs/reference/${name}`, import.meta.url)
  expect(readFileSync(file, 'utf8')).toBe(generate())
})
