import { expect, it } from 'vitest'
import { judgeFailures } from '../../../../../scenarios/chaos/verdict/negative-control.ts'

it.each<[string[], string | null, boolean, string]>([
  [['order', 'loss'], null, true, 'Failed as expected: loss.'],
  [['order'], null, false, 'Expected a failure of loss, but it failed order.'],
  [[], null, false, 'Expected a failure of loss, but it passed.'],
  [[], 'timeout', false, 'Expected a failure of loss, but it ended with an error: timeout.'],
])('the failures %j with the error %s detect a loss: %s', (failed, error, isDetected, detail) => {
  expect(judgeFailures(['loss'], failed, String, error)).toEqual({ isDetected, detail })
})
