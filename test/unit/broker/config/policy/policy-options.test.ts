import { expect, it } from 'vitest'
import { checkPolicy } from '../../../../../broker/config/policy/policy-options.ts'

const withRule = (rule: object) => ({ topicConfigs: { 'retention.ms': rule } })

it.each<[object]>([
  [{ replicationFactors: [1, 32_767] }],
  [{ topicConfigs: { '*': { alterable: false } } }],
  [withRule({ min: 1, max: 1, alterable: true })],
  [withRule({ values: ['a', 1, true] })],
])('accepts the policy %j', (input) => {
  expect(checkPolicy(input)).toEqual(input)
})

it.each<[object, string]>([
  [{ replicationFactors: [0] }, 'but contains 0'],
  [{ replicationFactors: [1.5] }, 'but contains 1.5'],
  [{ replicationFactors: [32_768] }, 'but contains 32768'],
  [{ replicationFactors: ['3'] }, 'but contains the string "3"'],
  [{ codecs: true }, 'not true'],
  [withRule({ min: '' }), 'must be a finite number, not the string ""'],
  [withRule({ min: '0x10' }), 'must be a finite number, not the string "0x10"'],
  [withRule({ min: [5] }), 'must be a finite number, not a value of type Array'],
  [withRule({ values: [null] }), 'but contains empty'],
  [withRule({ values: [Infinity] }), 'but contains Infinity'],
])('rejects the policy %j', (input, message) => {
  expect(() => checkPolicy(input)).toThrow(message)
})
