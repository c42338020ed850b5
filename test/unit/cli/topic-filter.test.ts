import { describe, expect, it } from 'vitest'
import { checkTopicName, topicFilter } from '../../../cli/topic-filter.ts'

describe('topicFilter', () => {
  it('matches entire names, treats a comma as "or", and ignores quotes and spaces', () => {
    const isWanted = topicFilter('"a.*, exact"')
    expect(['a', 'abc', 'exact', 'exactly', 'ba'].map((name) => isWanted(name, false))).toEqual([
      true,
      true,
      true,
      false,
      false,
    ])
  })

  it('excludes internal topics on request', () => {
    const isWanted = topicFilter('.*')
    expect(isWanted('__consumer_offsets', false)).toBe(true)
    expect(isWanted('__consumer_offsets', true)).toBe(false)
  })

  it('rejects an invalid regular expression', () => {
    expect(() => topicFilter('[')).toThrow('[ is an invalid regex.')
  })
})

describe('checkTopicName', () => {
  it.each([
    ['', 'the empty string is not allowed'],
    ['..', "'..' is not allowed"],
    ['a!', "'a!' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'"],
    ['a'.repeat(250), 'is longer than the max allowed length 249'],
  ])('rejects "%s"', (name, message) => {
    expect(() => checkTopicName(name)).toThrow(message)
  })

  it('accepts valid names', () => {
    checkTopicName('a.b_c-D9')
  })
})
