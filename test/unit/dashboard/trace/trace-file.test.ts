import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { expect, it } from 'vitest'
import { writeTraceFile } from '../../../../dashboard/trace/trace-file.ts'
import { directoryWith } from './trace-inputs.ts'

it.each([
  ['Bills ../each order', 'bills-each-order-1.html'],
  ['?', 'test-1.html'],
  [`${'x'.repeat(60)} last words`, 'last-words-1.html'],
])('names the trace of "%s" %s', (test, name) => {
  const directory = join(directoryWith(), 'traces')
  expect(writeTraceFile(directory, test, '')).toBe(join(directory, name))
})

it('does not overwrite an earlier trace', () => {
  const directory = directoryWith({ 'bills-1.html': 'first' })

  expect(basename(writeTraceFile(directory, 'bills', 'second'))).toBe('bills-2.html')
  expect(readFileSync(join(directory, 'bills-1.html'), 'utf8')).toBe('first')
})

it('does not try another name after any other error', () => {
  expect(() => writeTraceFile(directoryWith(), 'bills', null as never)).toThrow('"data" argument')
})
