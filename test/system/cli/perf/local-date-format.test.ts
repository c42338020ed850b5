import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { localDateFormat } from '../../../../cli/perf/local-date-format.ts'

const MODULE = new URL('../../../../cli/perf/local-date-format.ts', import.meta.url)
const PATTERN = `yyyy-MM-dd'T'HH:mm:ss:SSS'Z'Z X XX ${'X'.repeat(3)} zzzz`

// A child process, because a test worker cannot change its time zone reliably.
it.each([
  ['UTC', '2026-01-31T01:02:03:004Z+0000 Z Z Z Coordinated Universal Time'],
  ['America/St_Johns', '2026-01-30T21:32:03:004Z-0330 -03 -0330 -03:30 Newfoundland Standard Time'],
])('formats in the time zone %s', (TZ, expected) => {
  const script = `const { localDateFormat } = await import(${JSON.stringify(MODULE)})
    console.log(localDateFormat(${JSON.stringify(PATTERN)})(Date.UTC(2026, 0, 31, 1, 2, 3, 4)))`
  const env = { ...process.env, TZ }
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', script], { env })
  expect(output.toString().trim()).toBe(expected)
})

it("rejects an invalid pattern with Java's message", () => {
  expect(() => localDateFormat('q')).toThrow("Illegal pattern character 'q'")
})
