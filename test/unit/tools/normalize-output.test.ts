import { expect, it } from 'vitest'
import { namePorts, normalizeOutput } from '../../comparison/cli/normalize-output.ts'

const NAMES = new Map([[21003, '<port>']])

it.each([
  ['127.0.0.1:21003,127.0.0.1:21006', '127.0.0.1:<port>,127.0.0.1:21006'],
  ['1  127.0.0.1  21003  null', '1  127.0.0.1  <port>  null'],
  ['127.0.0.1:210030', '127.0.0.1:210030'],
  ['HighWatermark: 21003', 'HighWatermark: 21003'],
])('names only the ports of the cluster in "%s"', (text, named) => {
  expect(namePorts(text, NAMES)).toBe(named)
})

it('normalizes the duration of a transaction that equals a port', () => {
  const describeAfter = (durationMs: number) => {
    const out = namePorts(`CompleteCommit\t60000\t1799067385360  \t${durationMs}  \t`, NAMES)
    return normalizeOutput({ code: 0, out, err: '' }, 'transactions', false).out
  }

  expect(describeAfter(21003)).toBe(describeAfter(21032))
})
