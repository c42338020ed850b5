import { expect, it } from 'vitest'
import { referencesIn } from '../../../../src/base/config-references.ts'

it.each([
  ['${file:key}', '', 'key'],
  ['${file:/run/secrets:a:b}', '/run/secrets', 'a:b'],
  ['${file:a:/b:c}', 'a', '/b:c'],
  ['${file:C:\\key}', 'C', '\\key'],
  ['${file:C:\\Users\\tom\\secrets:a:b}', 'C:\\Users\\tom\\secrets', 'a:b'],
])('splits %s into a path and a key', (text, path, key) => {
  expect(referencesIn(text)).toEqual([{ provider: 'file', path, key }])
})
