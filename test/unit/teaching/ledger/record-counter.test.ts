import { expect, it } from 'vitest'
import { RecordCounter } from '../../../../teaching/ledger/record-counter.ts'

const PARTITIONS = [{ id: 't-0', leader: 1, replicas: [] }]

function start() {
  const counter = new RecordCounter({ identify: () => 0, heldBy: () => [] })
  const send = () => ({
    id: counter.ledger.nextId('shop'),
    topic: 't',
    partition: 0,
    offset: 0,
    key: null,
    value: 'v',
  })
  const incidentsAt = (atMs: number) => {
    counter.incidents.settle(atMs)
    const states = counter.incidents.statesFor({ atMs, partitions: PARTITIONS } as never, 20_000)
    return states.map(({ count, kind }) => `${count} ${kind}`)
  }
  return { counter, send, incidentsAt }
}

it('reports a record with acks=0 as lost after its transit, until a leader has it again', () => {
  const { counter, send, incidentsAt } = start()
  const record = send()

  counter.acknowledge(record, 0)
  expect(incidentsAt(0)).toEqual([])

  counter.endTransit(record)
  counter.endTransit(record)
  expect(incidentsAt(1)).toEqual(['1 lost'])

  counter.ledger.addCopy(record.id)
  expect(incidentsAt(2)).toEqual([])
})

it('combines losses that are less than five seconds apart, and forgets old ones', () => {
  const { counter, send, incidentsAt } = start()
  const loseAt = (atMs: number) => {
    counter.acknowledge(send(), 1)
    return incidentsAt(atMs)
  }

  expect([0, 4999, 9999].map(loseAt)).toEqual([['1 lost'], ['2 lost'], ['2 lost', '1 lost']])
  expect(incidentsAt(25_000)).toEqual(['1 lost'])
})

it('counts a repeat only within a group that is known to have processed the record', () => {
  const { counter, send, incidentsAt } = start()
  const record = send()

  counter.markUnknown('audit', record.id)
  for (const group of ['billing', 'audit']) counter.process({ group }, record)
  expect(incidentsAt(0)).toEqual([])

  counter.markUnknown('billing', record.id)
  counter.process({ group: 'billing' }, record)
  expect(incidentsAt(1)).toEqual(['1 repeated'])
  expect(counter.groupCounts('billing')).toMatchObject({ processed: 1, repeated: 1 })
})
