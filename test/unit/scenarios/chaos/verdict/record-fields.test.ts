import { expect, it } from 'vitest'
import { externalItem } from '../../../../../scenarios/chaos/record-id.ts'
import { fieldsOf } from '../../../../../scenarios/chaos/verdict/record-fields.ts'

function namesOf(value: string, ignored: string[] = [], headers = {}): string[] {
  return [...fieldsOf(externalItem('out', 0, { id: '1', value, headers }), null, ignored).keys()]
}

it.each<[string, string[], string[]]>([
  ['{"a":null,"b":"text","c":{}}', [], ['(key)', 'a', 'b', 'c']],
  ['text', ['*'], ['(key)', '(value)']],
  ['{"a":1}', ['*'], ['(key)']],
  ['{"a":1}', ['(key)'], ['a']],
  ['{"a":1}', ['a.*'], ['(key)', 'a']],
  ['{"a":[{"at":1,"n":2}]}', ['a.*.at'], ['(key)', 'a.0.n']],
])('the value %s without %j has the fields %j', (value, ignored, names) => {
  expect(namesOf(value, ignored)).toEqual(names)
})

it('includes the path of an HTTP request', () => {
  expect(namesOf('text', [], { ':path': '/orders' })).toContain('(path)')
})

it('flattens at most 32 levels', () => {
  expect(namesOf('['.repeat(40) + ']'.repeat(40))[1]?.split('.')).toHaveLength(32)
})
