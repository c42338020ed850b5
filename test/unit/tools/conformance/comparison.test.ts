// The comparison reports each difference with its path, and a tolerated difference hides no others.
import { describe, expect, it } from 'vitest'
import { metadataApi } from '../../../../src/wire/messages/03-metadata.ts'
import { createTopicsApi } from '../../../../src/wire/messages/19-create-topics.ts'
import { fetchApi } from '../../../../src/wire/messages/01-fetch.ts'
import { writeBatch } from '../../../../src/wire/record-batch.ts'
import { BASELINES, DEFAULT_BASELINE } from '../../../../tools/conformance/baseline.ts'
import { writeMessage } from '../../../../tools/conformance/message-sets.ts'
import { TIME_MS } from '../../../../tools/conformance/cases/data-cases.ts'
import { CASES } from '../../../../tools/conformance/cases/index.ts'
import { differencesOf } from '../../../../tools/conformance/differences.ts'
import { normalForm } from '../../../../tools/conformance/normal-form.ts'
import { KafkaResponses } from '../../../../tools/conformance/recordings.ts'
import {
  isGood,
  record,
  verdict,
  type ConformanceResult,
} from '../../../../tools/conformance/report.ts'
import { bothOutcomes, Target, type Outcome } from '../../../../tools/conformance/target.ts'
import { ToleratedList, type Tolerated } from '../../../../tools/conformance/tolerated.ts'
import { bodyOfVersion, variationsOf } from '../../../../tools/conformance/variations.ts'
import { API_HANDLERS } from '../../../../tools/api-routes.ts'
import type { Pair, PairState } from '../../../../tools/conformance/comparison.ts'

const target = (brokerPort: number): Target =>
  new Target('t', { clusterId: `cluster-${brokerPort}`, host: 'h', brokerPort, controllerPort: 2 })
const answer = (body: unknown): Outcome => ({ kind: 'answer', body })

describe('what is asked', () => {
  it('has a test case for every API that is served', () => {
    const without = API_HANDLERS.filter(({ api }) => !CASES.has(api.key)).map(({ api }) => api.name)
    expect(without).toEqual([])
  })

  it('tries wrong values in every field of a version, and in no other', () => {
    const { fields } = createTopicsApi.request
    const body = { topics: [{ name: 't', numPartitions: 1 }], timeoutMs: 10, validateOnly: true }
    const names = variationsOf({ name: 's', body }, fields, 7).map(({ name }) => name)
    expect(names).toContain('s, topics empty')
    expect(names).toContain('s, topics twice')
    expect(names).toContain('s, topics[].name ""')
    expect(names).toContain('s, topics[].numPartitions -1')
    expect(names).toContain('s, timeoutMs -1')
    expect(names).toContain('s, validateOnly false')
    expect(names.filter((name) => name.includes('timeoutMs')).length).toBeLessThan(4)
    expect(variationsOf({ name: 's', body: {} }, metadataApi.request.fields, 0)).toHaveLength(1)
  })

  it('leaves out what a version cannot say', () => {
    const { fields } = metadataApi.request
    const body = { topics: [{ name: 't', topicId: 'x' }], allowAutoTopicCreation: false }
    expect(bodyOfVersion(body, fields, 0)).toEqual({ topics: [{ name: 't' }] })
    expect(bodyOfVersion(body, fields, 12)).toEqual(body)
  })
})

describe('the normal form', () => {
  const ofTopics = (port: number, topics: readonly unknown[]) =>
    normalForm(
      metadataApi,
      1,
      answer({
        brokers: [{ nodeId: 1, host: 'h', port, rack: null }],
        controllerId: 1,
        topics,
        throttleTimeMs: port,
      }),
      target(port),
      7,
    )
  const topic = (name: string, errorCode = 0) => ({
    errorCode,
    name,
    isInternal: false,
    partitions: [],
  })

  it('is the same for another port, throttle time and order', () => {
    expect(ofTopics(1, [topic('a'), topic('b')])).toEqual(ofTopics(5, [topic('b'), topic('a')]))
  })

  it('takes digits for a port only after a host', () => {
    const names = ['0a14796b-0000-4000-8000-000000000000', '2147960', 'h:14796']
    expect(
      ofTopics(
        14_796,
        names.map((name) => topic(name)),
      ),
    ).toMatchObject({
      topics: [{ name: '2147960' }, { name: '<uuid>' }, { name: 'h:<port>' }],
    })
  })

  it('names error codes, and leaves out what earlier cases made', () => {
    expect(ofTopics(1, [topic('t-6'), topic('t-7', 3)])).toMatchObject({
      topics: [{ name: 't-7', errorCode: 'UNKNOWN_TOPIC_OR_PARTITION' }],
    })
  })

  it("has a batch's timestamps relative to the start of the run, unless its CRC is wrong", () => {
    const batchAt = (timestampMs: number) =>
      writeBatch({ records: [{ key: null, value: null }], timestampMs })
    const fetched = (records: Buffer) => {
      const body = { responses: [{ partitions: [{ records }] }] }
      return JSON.stringify(normalForm(fetchApi, 4, answer(body), target(1), 1))
    }
    expect(fetched(batchAt(TIME_MS + 7))).toContain(batchAt(7).fill(0, 17, 21).toString('hex'))
    const truncated = batchAt(7).fill(0, 17, 21).toString('hex', 0, 50)
    expect(fetched(batchAt(TIME_MS + 7).subarray(0, 50))).toContain(truncated)
    const corrupt = batchAt(TIME_MS).fill(0, 17, 21)
    expect(fetched(corrupt)).toContain(corrupt.toString('hex'))
  })

  it('lists the complete messages of an old format, and shows a wrong CRC', () => {
    const message = writeMessage({
      magic: 1,
      offset: 4,
      timestampMs: TIME_MS,
      key: null,
      value: null,
    })
    const fetched = (records: Buffer) => {
      const body = { responses: [{ partitions: [{ records }] }] }
      return JSON.stringify(normalForm(fetchApi, 2, answer(body), target(1), 1))
    }

    expect(fetched(message)).toContain('offset 4, magic 1, attributes 0, time <as sent>')
    expect(fetched(Buffer.concat([message, message.subarray(0, 20)]))).toBe(fetched(message))
    expect(fetched(message.fill(0, 12, 16))).toContain('corrupt')
  })

  it('tells an answer from an end and from silence', () => {
    const kinds = (['closed', 'silent'] as const).map((kind) =>
      normalForm(metadataApi, 1, { kind }, target(1), 1),
    )
    expect(differencesOf(kinds[0]!, kinds[1]!)).toEqual([
      { path: '', kafka: { outcome: 'closed' }, ours: { outcome: 'silent' } },
    ])
  })

  it('waits for the second answer when one has come, and for none when both are silent', async () => {
    const never = new Promise<Outcome>(() => {})
    expect(await bothOutcomes(never, never)).toEqual([{ kind: 'silent' }, { kind: 'silent' }])
    const closed = Promise.resolve<Outcome>({ kind: 'closed' })
    expect(await bothOutcomes(closed, closed)).toEqual([{ kind: 'closed' }, { kind: 'closed' }])
  })
})

describe('recorded responses', () => {
  it('get the number of the case that replays them, and keep their order', () => {
    const live = new KafkaResponses()
    live.add('a case', { name: 't-7', offset: 7 }, 7)
    live.add('a case', { name: 't-8', offset: 8 }, 8)
    const replayed = new KafkaResponses(live.responses)
    expect(replayed.take('a case', 20)).toEqual({ name: 't-20', offset: 7 })
    expect(replayed.take('a case', 21)).toEqual({ name: 't-21', offset: 8 })
    expect(() => replayed.take('a case', 22)).toThrow('no recorded response to "a case"')
  })
})

describe('differences', () => {
  it('are found where they are, and a list of another length is one', () => {
    expect(differencesOf({ a: [{ b: 1, c: 2 }] }, { a: [{ b: 1, c: 3 }] })).toEqual([
      { path: 'a[].c', kafka: 2, ours: 3 },
    ])
    expect(differencesOf({ a: [1] }, { a: [1, 2] })).toEqual([
      { path: 'a', kafka: [1], ours: [1, 2] },
    ])
    expect(differencesOf({ a: [1] }, { a: [1] })).toEqual([])
  })

  it('are tolerated only by an entry that fits in everything', () => {
    const entry: Tolerated = {
      api: 'Metadata',
      versions: '2+',
      path: 'topics\\[\\]\\.name',
      case: 'twice',
      kafka: '^"a"$',
      ours: '^"b"$',
      reason: 'a test',
    }
    const list = new ToleratedList([entry])
    const difference = { path: 'topics[].name', kafka: 'a', ours: 'b' }
    expect(list.find('Metadata', 1, 'twice', difference)).toBeNull()
    expect(list.find('Produce', 2, 'twice', difference)).toBeNull()
    expect(list.find('Metadata', 2, 'once', difference)).toBeNull()
    expect(list.find('Metadata', 2, 'twice', { ...difference, ours: 'c' })).toBeNull()
    expect(list.find('Metadata', 2, 'twice', { ...difference, path: 'topics[].names' })).toBeNull()
    expect(list.unused()).toEqual([entry])
    expect(list.find('Metadata', 2, 'twice', difference)).toBe(entry)
    expect(list.unused()).toEqual([])
  })

  it('are tolerated only under the releases that their entry lists', () => {
    const toleratingReleases = (path: string) =>
      BASELINES.filter(
        (baseline) =>
          ToleratedList.read(baseline).find('ApiVersions', 3, '', {
            path,
            kafka: 1,
            ours: undefined,
          }) !== null,
      ).map(({ name }) => name)

    expect(toleratingReleases('apiKeys[38]')).toEqual(['default'])
    expect(toleratingReleases('apiKeys[4]')).toEqual(['2.8'])
  })

  it('have a reason and patterns that can be read, all of them', () => {
    expect(ToleratedList.read().entries.length).toBeGreaterThan(0)
  })
})

describe('the verdict', () => {
  const pair = (state: PairState): Pair => ({
    key: 3,
    api: 'Metadata',
    version: 1,
    state,
    cases: 1,
    differences: [],
    unsteady: [],
  })
  const result = (
    pairs: readonly Pair[],
    more: Partial<ConformanceResult> = {},
  ): ConformanceResult => ({
    kafkaVersion: '1',
    pairs,
    authorization: null,
    clients: [],
    skipped: [],
    unusedTolerated: [],
    ...more,
  })

  it('counts what is not served as not equal, and a pair without a case as bad', () => {
    const pairs = [pair('equal'), pair('tolerated'), pair('not served')]
    expect(verdict(pairs)).toBe(
      '2 of 3 API versions match Apache Kafka or have only documented differences',
    )
    expect(isGood(result(pairs))).toBe(true)
    expect(isGood(result([...pairs, pair('different')]))).toBe(false)
    expect(isGood(result([...pairs, pair('not compared')]))).toBe(false)
  })

  it("replaces only its own release's part of the report", () => {
    const write = (page: string, baseline = DEFAULT_BASELINE, kafkaVersion = 'old') =>
      record(page, baseline, result([pair('equal')], { kafkaVersion }), new Date(0), 'commit')
    const page = BASELINES.toReversed().reduce((text, baseline) => write(text, baseline), '')

    expect(write(page)).toBe(page)
    expect(write(page, BASELINES[1], 'new').match(/(?<=Apache Kafka )(old|new)/g)).toEqual([
      'old',
      'new',
      'old',
      'old',
    ])
  })

  it('is bad with a difference or a problem in the authorization matrix', () => {
    const matrix = { apis: [], differences: [], problems: [] }
    const differences = [{ case: 'c', path: 'errorCode', kafka: 'A', ours: 'B', tolerated: null }]
    expect(isGood(result([], { authorization: matrix }))).toBe(true)
    expect(isGood(result([], { authorization: { ...matrix, differences } }))).toBe(false)
    expect(isGood(result([], { authorization: { ...matrix, problems: ['no row'] } }))).toBe(false)
  })

  it('is bad with a client that failed, or an entry that nothing needs', () => {
    const client = { name: 'c', about: '', stepsPassed: 0, reason: '' }
    expect(isGood(result([], { clients: [{ ...client, state: 'skipped' }] }))).toBe(true)
    expect(isGood(result([], { clients: [{ ...client, state: 'failed' }] }))).toBe(false)
    const unused = { api: 'a', versions: '0+', path: '', reason: 'r' }
    expect(isGood(result([], { unusedTolerated: [unused] }))).toBe(false)
  })
})
