import { expect, it } from 'vitest'
import { findRiskySettings } from '../../../../../scenarios/chaos/verdict/risky-settings.ts'
import { fetch, historyOf, send } from '../relay-history.ts'

it('warns connectors only of weak acks and unsupported requests', () => {
  const { events } = historyOf(0, [
    send(0),
    fetch(0, 0, { isReadCommitted: false }),
    send(0, { acks: 1 }),
    { kind: 'unsupported', reason: 'Fetch v0' },
  ])
  expect(findRiskySettings(events, false)).toEqual([
    expect.stringContaining('acks=1'),
    expect.stringContaining('Fetch v0'),
  ])
})
