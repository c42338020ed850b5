import { expect, it } from 'vitest'
import { checkReceived } from '../../../../cli/perf/latency-test.ts'

const SENT = {
  key: Buffer.from('K'),
  value: Buffer.from('V'),
  headers: [{ key: 'H', value: null }],
}

it.each([
  [[], 'poll() timed out before finding a result (timeout:[60000ms])'],
  [
    [{ ...SENT, value: Buffer.from('W') }],
    'The message value read [W] did not match the message value sent [V]',
  ],
  [[{ ...SENT, key: null }], 'The message key read [null] did not match the message key sent [K]'],
  [[{ ...SENT, headers: [] }], 'read [] did not match the message headers sent [H:null]'],
  [[SENT, SENT], 'Only one result was expected during this test. We found [2]'],
])('rejects a poll that does not return just the sent record (%#)', (received, message) => {
  expect(() => checkReceived(SENT, received)).toThrow(message)
})
