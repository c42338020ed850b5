// With a pattern that backtracks, each of these inputs blocks the event loop for minutes.
import { expect, it } from 'vitest'
import { PluginVersionRange } from '../../../connect/config/version-range.ts'
import { stacksOf } from '../../../connect/runtime/errors/failure-trace.ts'
import { castPlugins } from '../../../connect/transforms/cast.ts'
import { replaceFieldPlugins } from '../../../connect/transforms/replace-field.ts'
import { createWorkerLogger, type WorkerEvent } from '../../../connect/common/worker-event.ts'
import { parseConfigValue } from '../../../src/base/config-value.ts'

const longRun = (character: string): string => `a${character.repeat(500_000)}b`

it('trims a config value with a long run of spaces', () => {
  expect(parseConfigValue('string', `\0 ${longRun(' ')} \n`)).toEqual({ value: longRun(' ') })
})

it.each(['(', ' '])('parses a version range with a long run of "%s"', (character) => {
  expect(PluginVersionRange.parse(`[${longRun(character)}`)?.includes('1')).toBe(false)
})

it('rejects a field mapping with a long run of colons', () => {
  expect(() => castPlugins[0]?.config.parse({ spec: longRun(':') })).toThrow('Invalid rename')
  expect(() => replaceFieldPlugins[0]?.config.parse({ renames: longRun(':') })).toThrow('Invalid')
})

it('reports an error that quotes a long run of white space', () => {
  const events: WorkerEvent[] = []
  createWorkerLogger((event) => events.push(event), 'c').emit(
    'warning',
    'warn',
    `${longRun(' ')} \n c`,
  )
  expect(events[0]?.message).toContain(`${longRun(' ')} c`)
  expect(stacksOf(new Error(longRun('\n')))).toContain(`${longRun('\n')}\n\tat `)
})
