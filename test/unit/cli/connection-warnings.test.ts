import { expect, it } from 'vitest'
import { connectionWarnings } from '../../../cli/connection-warnings.ts'
import { emitUntyped } from '../../support/untyped-events.ts'

it('warns once for each unreachable node', () => {
  const lines: string[] = []
  const events = connectionWarnings((line) => lines.push(line))
  const lose = (address: string, why: string | null, code: string | null = null): void =>
    emitUntyped(events, 'client.disconnected', { address, why, code })
  lose('a:1', 'connection with a:1: connect ECONNREFUSED', 'ECONNREFUSED')
  lose('a:1', 'connection with a:1: connect ECONNREFUSED', 'ECONNREFUSED')
  lose('b:1', 'no response in time')
  lose('c:1', null)
  emitUntyped(events, 'client.connected', { address: 'c:1' })
  lose('d:1', 'connect ECONNREFUSED', 'ECONNREFUSED')
  expect(lines).toEqual([
    'warning: a:1 cannot be reached (ECONNREFUSED), trying again',
    'warning: b:1 cannot be reached (no response in time), trying again',
  ])
})

it.each([
  ['client.disconnected', { address: 'kafka:1', why: 'ENOTFOUND' }, 'kafka:1 cannot be reached'],
  ['client.disconnected', { address: 'a:1', why: 'closed' }, 'a:1 keeps closing the connection'],
  ['client.metadata-problem', { topics: '{t=UNKNOWN}' }, 'no metadata for {t=UNKNOWN}'],
  ['client.retrying', { what: 'find g', why: 'down' }, 'cannot find g (down)'],
])('warns about a repeated %s after bootstrapping', (kind, fields, warning) => {
  const lines: string[] = []
  const events = connectionWarnings((line) => lines.push(line))
  for (let attempt = 0; attempt < 10; attempt += 1) {
    emitUntyped(events, 'client.connected', { address: 'a:1' })
    emitUntyped(events, kind, fields)
  }
  expect(lines).toEqual([expect.stringContaining(warning)])
})

it.each([
  [
    'EOF',
    'the broker hung up',
    'the broker hung up; check security.protocol and the ssl.* configs',
  ],
  ['ECONNREFUSED', 'connection to EUROPE:1 failed', 'ECONNREFUSED'],
])('explains %s by its code, not by the message', (code, why, cause) => {
  const lines: string[] = []
  const events = connectionWarnings((line) => lines.push(line))
  emitUntyped(events, 'client.disconnected', { address: 'a:1', why, code })
  expect(lines).toEqual([`warning: a:1 cannot be reached (${cause}), trying again`])
})
