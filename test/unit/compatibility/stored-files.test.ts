// The parts of each release's sample that open without a cluster. See test/compatibility.
import { copyFileSync, readFileSync } from 'node:fs'
import { beforeEach, describe, expect, it } from 'vitest'
import { BenchBaseline } from '../../../bench/baseline/baseline.ts'
import type { Report } from '../../../bench/report/report.ts'
import { topicConfigDef } from '../../../broker/config/config.ts'
import { CODECS } from '../../../broker/config/policy/policy-options.ts'
import { Policy } from '../../../broker/config/policy/policy.ts'
import { readPolicyFile } from '../../../cli/start/config-file.ts'
import type { Properties, SourceTaskContext } from '../../../connect/api/plugin-types.ts'
import { encodeDocument } from '../../../connectors/databases/bson/bson-values.ts'
import { parseBsonDocument } from '../../../connectors/databases/bson/json-parser.ts'
import { isInSnapshot, tokenOf } from '../../../connectors/debezium/mongodb/offsets.ts'
import { EventRecords } from '../../../connectors/mongodb/source/event-records.ts'
import { mongoSourceSettings } from '../../../connectors/mongodb/source/source-settings.ts'
import { OffsetFile } from '../../../connect/main/offset-file.ts'
import { runAnyPlan } from '../../../scenarios/campaigns/campaign/run-seed.ts'
import * as chaos from '../../../scenarios/chaos/index.ts'
import { parseReplay, type Replay } from '../../../scenarios/chaos/simulation/run-plan.ts'
import { parseSchedule } from '../../../scenarios/simulator/plan/plan-file.ts'
import { ExerciseProject } from '../../../teaching/exercises/project.ts'
import { Playground } from '../../../teaching/playground/playground.ts'
import { loadCourseHooks, renderWithStorage } from '../../compatibility/course-hooks.ts'
import {
  chaosSchedules,
  enterTemporaryDirectory,
  extract,
  maintenanceSchedules,
  productionSchedules,
  readJson,
  releasesSince,
  replayLink,
  samplePath,
  thirdSchedules,
} from '../../compatibility/sample.ts'
import { LONG } from '../../support/tiers/long-tests.ts'

beforeEach(enterTemporaryDirectory)

describe.each(releasesSince('0.1.0'))('the offset file and schedule of %s', (release) => {
  it("keeps a standalone worker's source offsets", async () => {
    copyFileSync(samplePath(release, 'connect.offsets'), 'connect.offsets')
    const file = new OffsetFile('connect.offsets')
    await file.open()
    expect(file.read('lines', { filename: 'input.txt' })).toEqual({ position: 13 })
    expect(file.read('tables', { table: 'café', shard: 1 })).toEqual({
      id: 2n ** 60n + 1n,
      ratio: 0.5,
      done: false,
    })
  })

  it('replays a saved schedule', LONG, async () => {
    const text = readFileSync(samplePath(release, 'saved.schedule'), 'utf8')
    const { plan } = parseSchedule(text)
    expect(plan).toMatchObject((JSON.parse(text) as { plan: object }).plan)
    expect(await runAnyPlan(plan)).toMatchObject({ verdict: 'pass' })
  })
})

describe('a chaos seed', () => {
  it.each(releasesSince('08c8650b'))('of %s keeps its faults in schedule 1', (release) => {
    expect(chaosSchedules(chaos)).toEqual(readJson(samplePath(release, 'chaos-seeds.json')))
  })

  it.each(releasesSince('da99d549'))(
    'of %s keeps its faults in schedule 2 and for connectors',
    (release) => {
      extract(samplePath(release, 'platform.json.gz'), '.')
      expect(productionSchedules(chaos)).toEqual(readJson('production-seeds.json'))
    },
  )

  it.each(releasesSince('e8544078'))('of %s keeps its faults in schedule 3', (release) => {
    extract(samplePath(release, 'user-files.json.gz'), '.')
    expect(thirdSchedules(chaos)).toEqual(readJson('schedule-3.json'))
  })

  it.each(releasesSince('ebabd2137'))('of %s keeps its maintenance faults', (release) => {
    extract(samplePath(release, 'user-files.json.gz'), '.')
    expect(maintenanceSchedules(chaos)).toEqual(readJson('maintenance.json'))
  })
})

// Up to 0.4.0, the sandbox's restarted broker answered three clients while it was fenced, which Kafka
// never does. The run is that of 0.4.0 until then, and differs from the samples afterward.
const BEFORE_RESTART = {
  atMs: 7100,
  arrivals: [
    { message: 329, atMs: 7102.015 },
    { message: 331, atMs: 7141.158 },
    { message: 330, atMs: 7143.102 },
  ],
}
const AFTER_RESTART = [
  { message: 452, atMs: 8482.541 },
  { message: 451, atMs: 8483.344 },
  { message: 453, atMs: 8486.778 },
]

describe.each(releasesSince('da99d549'))('a playground link of %s', (release) => {
  const links = readJson(samplePath(release, 'playground-links.json')) as {
    link: string
    atMs: number
    setup: { kind: string }
  }[]

  it.each(links)('replays the same run of a $setup.kind', LONG, async (stored) => {
    const expected = { ...stored, ...(stored.setup.kind === 'sandbox' && BEFORE_RESTART) }
    expect(await replayLink(new Playground(), stored.link, expected.atMs)).toEqual(expected)
  })

  it('continues a run after the restart of a broker', LONG, async () => {
    const stored = links.find(({ setup }) => setup.kind === 'sandbox')!
    const replayed = await replayLink(new Playground(), stored.link, stored.atMs)
    expect(replayed).toEqual({ ...stored, arrivals: AFTER_RESTART })
  })
})

describe.each(releasesSince('da99d549'))('the platform data of %s', (release) => {
  beforeEach(() => extract(samplePath(release, 'platform.json.gz'), 'platform'))

  it('keeps the figures of a benchmark baseline', () => {
    const file = 'platform/baseline.json'
    const { figures, notes } = new BenchBaseline({ files: [file] }).compare(
      readJson(file) as Report,
    )
    expect(figures).toContainEqual(
      expect.objectContaining({ figure: 'mbPerSecond', changePercent: 0 }),
    )
    expect(notes).toEqual([])
  })

  it('keeps the resume tokens of both MongoDB source connectors', async () => {
    const stored = readJson('platform/mongodb.json') as { source: Properties; token: Properties }
    const token = encodeDocument(Object.entries(stored.token))
    const file = new OffsetFile('platform/mongodb.offsets')
    await file.open()

    const values = mongoSourceSettings.read(stored.source)
    const { partition } = new EventRecords(values, stored.source, {} as SourceTaskContext)
    const mongodb = file.read('mongodb', partition)!
    expect(encodeDocument(parseBsonDocument(String(mongodb._id)))).toEqual(token)

    const debezium = file.read('debezium', { server_id: 'cdc' })!
    expect(tokenOf(debezium)).toEqual(token)
    expect(isInSnapshot(debezium)).toBe(false)
  })
})

it.each(releasesSince('ebabd2137'))('keeps the figures of a service baseline of %s', (release) => {
  extract(samplePath(release, 'user-files.json.gz'), '.')
  const file = 'service-baseline.json'
  const { figures, notes } = new BenchBaseline({ files: [file] }).compare(readJson(file) as Report)

  expect(figures).toContainEqual(
    expect.objectContaining({ figure: 'recordsPerSecond', changePercent: 0 }),
  )
  expect(notes).toEqual([])
})

it.each(releasesSince('50fc93e7b'))(
  "keeps an exercise and a student's progress of %s",
  (release) => {
    extract(samplePath(release, 'user-files.json.gz'), '.')
    const project = ExerciseProject.find('course/exercises', { builtIn: 'unused' })

    expect(project.exercises).toMatchObject([{ name: 'refunds', faults: [{ fault: 'kill' }] }])
    expect(project.progress).toMatchObject({ language: 'javascript', solved: ['refunds'] })
    expect(project.revealHint(project.exercises[0]!)).toHaveLength(2)
  },
)

describe.each(releasesSince('e8544078'))("a user's data of %s", (release) => {
  beforeEach(() => extract(samplePath(release, 'user-files.json.gz'), '.'))

  it('keeps the plan of a --replay value with any fault', () => {
    const stored = readJson('replay-values.json') as { value: string; replay: Replay }[]

    expect(stored).not.toEqual([])
    for (const { value, replay } of stored) expect(parseReplay(value)).toEqual(replay)
  })

  it.each(['policy.yaml', 'policy.json'])('keeps the restrictions of %s', async (file) => {
    const options = await readPolicyFile(file)
    expect(options).toEqual(readJson('policy.json'))

    const policy = new Policy(options, topicConfigDef)
    expect([1, 2, 3, 4].filter((factor) => !policy.validateReplicationFactor('t', factor))).toEqual(
      [3],
    )
    expect(CODECS.filter((_, id) => !policy.validateCodec(id))).toEqual(['none', 'gzip'])

    for (const [name, value, canCreate, canAlter] of [
      ['cleanup.policy', 'delete,compact', true, false],
      ['segment.bytes', '52428800', true, true],
      ['segment.bytes', '52428799', false, false],
      ['retention.ms', '-1', true, true],
      ['retention.ms', '604800001', false, false],
      ['message.timestamp.type', 'LogAppendTime', true, true],
      ['flush.ms', '1', false, false],
    ] as const) {
      const configs = new Map([[name, value]])
      const allowed = [null, new Map()].map(
        (current) => !policy.validateConfigs('t', configs, current),
      )
      expect([name, value, ...allowed]).toEqual([name, value, canCreate, canAlter])
    }
  })

  it('keeps the progress of every lesson and challenge', async () => {
    const { items, completed, solved } = readJson('progress.json') as {
      items: Record<string, string>
      completed: string[]
      solved: string[]
    }
    const { lessons, challenges } = await new Playground().catalogue()
    const hooks = await loadCourseHooks((file) => import(`../../../${file}`))

    const course = renderWithStorage(hooks, items, () => hooks.useCourse(lessons, null))
    expect(course).toMatchObject({ completed, showsAll: true })
    expect(course.lessons.map(({ name }) => name)).toEqual(expect.arrayContaining(completed))

    expect(renderWithStorage(hooks, items, () => hooks.useCompleted('challenge', []))).toEqual(
      solved,
    )
    expect(challenges.map(({ name }) => name)).toEqual(expect.arrayContaining(solved))
  })
})
