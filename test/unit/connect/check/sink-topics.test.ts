import { expect, it } from 'vitest'
import { checkSubscription, subscriptionOf } from '../../../../connect/check/sink-topics.ts'
import { kindsOf, sinkOf } from './rule-inputs.ts'

it.each([' |a', '[ a]+', '(?=b)[ -z]'])(
  'accepts the pattern "%s", which a valid name matches',
  (pattern) => {
    const sink = sinkOf({ 'topics.regex': `x(?:${pattern})` })
    checkSubscription(sink)
    expect(kindsOf(sink)).toEqual([])
  },
)

it.each(['(', 'other'])('subscribes to no topic that the pattern %s does not match', (pattern) => {
  expect(subscriptionOf(sinkOf({ 'topics.regex': pattern }))('users')).toBe(false)
})
