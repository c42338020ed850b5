import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { faultReference } from '../../../tools/fault-reference.ts'
import { invariantReference } from '../../../tools/invariant-reference.ts'
import { mutantReference } from '../../../tools/mutant-reference.ts'
import { transcriptReference } from '../../../tools/transcripts/transcript-reference.ts'

test.each<[string, () => string | Promise<string>]>([
  ['faults.md', faultReference],
  ['invariants.md', invariantReference],
  ['mutants.md', mutantReference],
  ['transcripts.md', transcriptReference],
])('docs/reference/%s is up to date (npm run generate)', async (name, generate) => {
  const file = new URL(`../../../docs/reference/${name}`, import.meta.url)
  expect(readFileSync(file, 'utf8')).toBe(await generate())
})
