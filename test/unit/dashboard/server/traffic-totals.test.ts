import { expect, it } from 'vitest'
import { TrafficTotals } from '../../../../dashboard/server/map/traffic-totals.ts'
import { TrafficCounter } from '../../../../fixture/watch/traffic-counter.ts'
import { batch, marker } from '../../../support/broker/log-world.ts'

function reportOf(count: number, sinceMs: number, untilMs: number) {
  const counter = new TrafficCounter()
  counter.onFetched('billing', { topic: 'orders', partition: 0, records: batch({ count }) }, 0)
  return { ...counter.takeReport(), sinceMs, untilMs }
}

it('counts only the records that a consumer takes from a response', () => {
  const batches = [
    batch({ count: 5 }),
    marker({ producerId: 1, isCommit: true }),
    batch({ count: 4 }),
    batch(),
  ]
  for (const [index, offset] of [0n, 5n, 6n, 10n].entries()) batches[index]!.writeBigInt64BE(offset)

  const counter = new TrafficCounter()
  counter.onFetched(
    'billing',
    { topic: 'orders', partition: 0, records: Buffer.concat(batches).subarray(0, -1) },
    3,
  )
  expect(counter.takeReport().flows).toMatchObject([{ records: 2 + 4 }])
  expect(counter.takeReport().flows).toEqual([])
})

it("adds the brokers' recent rates, and keeps the total when they fall silent", () => {
  const totals = new TrafficTotals()
  totals.add(1, reportOf(500, 0, 60_000))
  totals.add(1, reportOf(30, 60_000, 61_000))
  totals.add(1, reportOf(10, 61_000, 62_000))
  totals.add(2, reportOf(20, 58_000, 62_000))

  expect(totals.read(62_000, 0).flows).toMatchObject([{ records: 560, rate: 25 }])
  expect(totals.read(70_000, 0).flows).toMatchObject([{ records: 560, rate: 0 }])
})

it('totals the fetches of a partition across its leaders, apart from its write rate', () => {
  const totals = new TrafficTotals()
  const first = reportOf(3, 0, 1000)
  totals.add(1, { ...first, flows: [{ ...first.flows[0]!, lastRecordMs: 7 }] })
  totals.add(2, reportOf(4, 0, 1000))

  expect(totals.read(1000, 0)).toMatchObject({
    flows: [{ fetchedByPartition: [[0, 7]], firstRecordMs: 7 }],
    partitionRates: [],
  })
})

it('forgets a deleted topic, even if its traffic is reported later', () => {
  const totals = new TrafficTotals()
  const report = reportOf(1, 0, 1000)
  totals.add(1, report)
  totals.forgetTopic('orders', report.flows[0]!.lastRequestMs)
  totals.add(2, report)

  expect(totals.read(1000, 0).flows).toEqual([])
})

it('bounds the number of flows, and says so', () => {
  const counter = new TrafficCounter()
  const records = batch()
  for (let index = 0; index < 6000; index += 1)
    counter.onFetched(`job-${index}`, { topic: 'orders', partition: 0, records }, 0)
  const report = counter.takeReport()
  const totals = new TrafficTotals()
  totals.add(1, report)

  expect(report.flows).toHaveLength(5000)
  expect(totals.read(0, 0)).toMatchObject({ flows: { length: 2000 }, isIncomplete: true })
})
