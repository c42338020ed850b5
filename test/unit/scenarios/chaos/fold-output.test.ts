import { expect, it } from 'vitest'
import { foldOutput, OUTPUT_CHARS } from '../../../../scenarios/chaos/app/fold-output.ts'

const lines = (length: number, line: (index: number) => string) =>
  Array.from({ length }, (_, index) => line(index)).join('\n')

it('folds lines that differ only in timestamps and IDs, even if they alternate', () => {
  const output = lines(10, (at) => `10:00:0${at}Z got ${at}bcf-feed-0${at}a\r\nrejected`)
  expect(foldOutput(output)).toBe('  10:00:09Z got 9bcf-feed-09a (10 times)\n  rejected (10 times)')
})

it("keeps an error and the user's frame, however much follows", () => {
  const stack =
    'Error: no total\n    at bill (/app/a.js:1:2)\n    at run (/app/node_modules/b.js:3:4)'
  expect(foldOutput(stack)).toBe('  Error: no total\n      at bill (/app/a.js:1:2)')

  const folded = foldOutput(`${stack}\n${lines(30, (at) => 'x'.repeat(at + 1))}`).split('\n')
  expect(folded).toHaveLength(8)
  expect([folded[0], folded.at(-1)]).toEqual(['  Error: no total', `  ${'x'.repeat(30)}`])
})

it('hides a password before it shortens the line', () => {
  const folded = foldOutput(`${'x'.repeat(185)} postgres://app:hunter-two-three@db/shop`)
  expect(folded).toMatch(/\.\.\.$/)
  expect(folded).not.toContain('hunter')
})

it("keeps an exception that a framework's long error lines follow", () => {
  const logged = lines(6, (at) => `ERROR [Runner] ${'step '.repeat(at)}${'x'.repeat(900)}`)
  const output = `${logged}\nERROR TypeError: no logger\n${logged}`.slice(-OUTPUT_CHARS)

  expect(foldOutput(output)).toContain('TypeError: no logger')
})
