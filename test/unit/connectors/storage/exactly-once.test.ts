import { describe, expect, it } from 'vitest'
import { INT32_SCHEMA, structSchema } from '../../../../connect/api/data/schema.ts'
import { Struct } from '../../../../connect/api/data/struct.ts'
import { RetriableConnectError } from '../../../../connect/api/errors.ts'
import { MemoryHdfs, MemoryS3 } from '../../../support/connectors/memory-stores.ts'
import type { Gate, MemoryStore } from '../../../support/connectors/memory-stores.ts'
import { sinkRecords, START_MS, StorageRun } from '../../../support/connectors/storage-run.ts'
import { itSampled } from '../../../support/tiers/long-tests.ts'

const SCHEMA = structSchema({ id: INT32_SCHEMA, group: INT32_SCHEMA })
const GROUPS = [0, 1, 0, 2, 1, 1, 0, 2, 2]
const IDS = [...GROUPS.keys()]
const RECORDS = sinkRecords(
  GROUPS.map((group, id) => ({
    key: id,
    valueSchema: SCHEMA,
    value: new Struct(SCHEMA, { id, group }),
    timestampMs: START_MS + group * 3_600_000,
  })),
)
const PARTITIONER = 'io.confluent.connect.storage.partitioner'
const FIELD = {
  'partitioner.class': `${PARTITIONER}.FieldPartitioner`,
  'partition.field.name': 'group',
}
const HOURLY = { 'partitioner.class': `${PARTITIONER}.HourlyPartitioner`, locale: 'en' }
const RECORD_TIME = { ...HOURLY, 'timestamp.extractor': 'Record' }
const SCHEDULE = { 'rotate.schedule.interval.ms': '1000' }
const COMMON = { 'flush.size': '3', 'retry.backoff.ms': '1', timezone: 'UTC' }

type Scenario = readonly [name: string, Store: new () => MemoryStore, settings: object]
const SCENARIOS: readonly Scenario[] = [
  ['S3 by field', MemoryS3, FIELD],
  ['S3 by record time', MemoryS3, { ...RECORD_TIME, 'rotate.interval.ms': '1', 'flush.size': '1' }],
  ['S3 on a schedule', MemoryS3, { ...SCHEDULE, 'flush.size': '5' }],
  ['S3 by record time on a schedule', MemoryS3, { ...RECORD_TIME, ...SCHEDULE }],
  ['S3 with keys on a schedule', MemoryS3, { ...FIELD, ...SCHEDULE, 'store.kafka.keys': 'true' }],
  ['HDFS by field', MemoryHdfs, FIELD],
  ['HDFS by the clock', MemoryHdfs, { ...HOURLY, 'rotate.interval.ms': '1000' }],
]

/** The pace decides where scheduled rotations fall, so each task cuts different files. */
interface Pace {
  readonly records: number
  readonly stepMs: number
  readonly commitsEvery: number
}
const FAST: Pace = { records: 4, stepMs: 300, commitsEvery: 3 }
const SLOW: Pace = { records: 1, stepMs: 600, commitsEvery: 1 }

async function runToEnd(run: StorageRun, pace: Pace, shouldStop = () => false) {
  for (let round = 1; run.committed < RECORDS.length && !shouldStop(); round++) {
    if (round > 200) throw new Error(`The task is stuck at offset ${run.committed}`)
    await run.poll(pace.records)
    if (round % pace.commitsEvery === 0) await run.commit()
    run.nowMs += pace.stepMs
  }
}

function expectEachRecordOnce(store: MemoryStore, step: number) {
  const lines = (text = '') => text.split('\n').filter(Boolean)
  const files = store.files()
  const ids: number[] = []
  for (const [path, text] of Object.entries(files)) {
    if (path.includes('.keys.') || path.includes('+tmp')) continue
    const own = lines(text).map((line) => (JSON.parse(line) as { id: number }).id)
    ids.push(...own)
    const keys = files[path.replace('.json', '.keys.json')]
    if (keys === undefined) continue
    expect(lines(keys).map(Number), `${path}, step ${step}`).toEqual(own)
  }
  expect(
    ids.sort((a, b) => a - b),
    `step ${step}`,
  ).toEqual(IDS)
}

describe.each(SCENARIOS)('%s stores each record once', (_, Store, own) => {
  const settings = { ...COMMON, ...own }
  const start = (store: MemoryStore, gate?: Gate, previous?: StorageRun, committed?: number) =>
    StorageRun.start({
      store,
      settings,
      records: RECORDS,
      gate,
      committed,
      // In another hour, so that the Wallclock extractor selects another directory.
      nowMs: previous && previous.nowMs + 3_600_000,
    })

  /** Repeats a test with the fault at each step, until a run ends before the fault. */
  async function atEveryStep(test: (step: number) => Promise<boolean>) {
    let step = 0
    while (await test(step)) step += 1
    expect(step).toBeGreaterThan(5)
  }

  itSampled([
    [FAST, SLOW],
    [SLOW, FAST],
  ])(
    'if the task stalls at any step, is replaced and then continues (%#)',
    async (before, after) => {
      await atEveryStep(async (step) => {
        const store = new Store()
        const stalled = Promise.withResolvers<boolean>()
        const released = Promise.withResolvers<void>()
        let passed = 0
        const first = await start(store, async () => {
          if (passed++ < step) return
          stalled.resolve(true)
          await released.promise
        })
        const running = runToEnd(first, before, () => passed > step).then(() => passed > step)
        if (!(await Promise.race([stalled.promise, running]))) return false

        // So far this is a crash.
        await runToEnd(await start(store, undefined, first, first.committed), after)
        expectEachRecordOnce(store, step)
        expect(Object.keys(store.files()).join()).not.toContain('+tmp')

        released.resolve()
        await running
        await first.commit()
        await first.task.stop()
        expectEachRecordOnce(store, step)
        return true
      })
    },
  )

  it('if any request fails or loses its response', async () => {
    await atEveryStep(async (step) => {
      const store = new Store()
      let passed = 0
      const run = await start(store, async () => {
        if (passed++ === step) throw new RetriableConnectError('unavailable')
      })
      await runToEnd(run, FAST)
      expectEachRecordOnce(store, step)
      return passed > step
    })
  })

  it('if two tasks write the partition at the same time', async () => {
    const store = new Store()
    const [a, b] = [await start(store), await start(store)]
    const rounds = (limit: number) => () => limit-- === 0
    await Promise.all([runToEnd(a, FAST, rounds(6)), runToEnd(b, SLOW, rounds(6))])
    await a.commit()
    await runToEnd(b, SLOW)
    expectEachRecordOnce(store, 0)
  })
})
