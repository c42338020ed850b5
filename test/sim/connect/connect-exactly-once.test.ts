// Under worker and broker faults, an exactly-once source neither loses nor duplicates records
// (KIP-618). The source counts, so read_committed consumers must see 1, 2, 3, ...
import { expect } from 'vitest'
import type { SourceConnectorPlugin, SourceRecord } from '../../../connect/api/plugin-types.ts'
import { ConnectFaults } from '../../support/connect/connect-faults.ts'
import { scriptedSource, sourceRecord } from '../../support/connect/connect-scripts.ts'
import { itSampled } from '../../support/tiers/long-tests.ts'

const TOTAL = 800

function countingSource(): SourceConnectorPlugin {
  let last: number | null = null
  return scriptedSource(async (context) => {
    await context.sleep(20)
    const from = last ?? Number(context.offset({ file: 'f' })?.at ?? 0)
    const records: SourceRecord[] = []
    for (let at = from + 1; at <= Math.min(from + 5, TOTAL); at += 1) records.push(sourceRecord(at))
    last = from + records.length
    return records
  })
}

itSampled([1, 2, 3, 4])(
  'writes each record of an exactly-once source once (seed %i)',
  async (seed) => {
    const faults = new ConnectFaults({
      seed,
      plugin: countingSource,
      isExactlyOnce: true,
      connector: {},
    })
    await faults.createTopic('t')
    faults.start()
    await faults.disturbFor(6)
    const records = await faults.read('t', ({ length }) => length >= TOTAL)
    expect(records.map(({ value }) => String(value))).toEqual(
      Array.from({ length: TOTAL }, (_each, at) => `v${at + 1}`),
    )
  },
)
