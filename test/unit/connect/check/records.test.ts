import { readFileSync } from 'node:fs'
import { Socket } from 'node:net'
import { describe, expect, it, vi } from 'vitest'
import {
  parseSamples,
  type CheckOptions,
  type CheckReport,
} from '../../../../connect/check/index.ts'
import {
  APPEND_ONLY,
  check,
  FILE_SINK,
  JDBC_SINK,
  POSTGRES,
  registryConverter,
  SCHEMALESS,
  summaryOf,
  transforms,
  UNWRAP,
  type Settings,
} from './check-files.ts'

const ROW = '{"key":{"id":9007199254740993},"value":{"id":9007199254740993,"card":"4111"}}'
const MASKED = transforms({ u: { type: UNWRAP }, m: { type: 'MaskField$Value', fields: 'card' } })

function trace(
  files: readonly Settings[],
  samples: string,
  options: Partial<CheckOptions> = {},
): Promise<CheckReport> {
  return check(files, { samples: parseSamples(samples), ...options })
}

/** Omits the further records that a source makes of the samples. */
function outcomesOf({ connectors }: CheckReport, samples = 1): readonly string[] {
  return connectors.flatMap(({ records }) =>
    records
      .slice(0, samples)
      .map((steps) => steps.map(({ stage, outcome }) => `${stage} ${outcome}`).join(', ')),
  )
}

describe('a sample record', () => {
  it('passes the transforms of a source before its converter', async () => {
    const { connectors } = await trace([{ ...POSTGRES, ...SCHEMALESS, ...MASKED }], ROW)
    const id = 9007199254740993n
    expect(connectors[0]?.records[0]).toMatchObject([
      { stage: 'input', record: { value: { data: { op: 'c', after: { id } } } } },
      {
        name: 'u (ExtractNewRecordState)',
        record: { value: { schema: '{id: int64, card: string?}', data: { card: '4111' } } },
      },
      { name: 'm (MaskField$Value)', record: { value: { data: { card: '' } } } },
      { stage: 'converter', record: { value: { text: '{"id":9007199254740993,"card":""}' } } },
    ])
  })

  it('gives a MongoDB document the key that ExtractNewDocumentState needs', async () => {
    const source = {
      'connector.class': 'io.debezium.connector.mongodb.MongoDbConnector',
      'mongodb.connection.string': 'mongodb://127.0.0.1:1/?replicaSet=rs0',
      'topic.prefix': 'shop',
      ...transforms({ u: { type: 'ExtractNewDocumentState' } }),
    }
    const { connectors } = await trace([source], '{"_id":"a","n":1}')
    expect(connectors[0]?.records[0]?.[1]?.record).toMatchObject({
      key: { data: { id: 'a' } },
      value: { data: { _id: 'a', n: 1 } },
    })
  })

  it.each(['Avro', 'Protobuf', 'JsonSchema'])(
    'reaches a sink through %sConverter without a registry',
    async (name) => {
      const converter = {
        ...registryConverter(name),
        ...(name === 'Protobuf' && { 'value.converter.enhanced.protobuf.schema.support': 'true' }),
      }
      const report = await trace(
        [
          { ...JDBC_SINK, ...converter, ...MASKED },
          { ...APPEND_ONLY, ...converter },
        ],
        ROW,
      )
      expect(summaryOf(report)).toEqual([])
      expect(outcomesOf(report)).toEqual([
        'input ok, converter ok, transform ok, transform ok, connector ok',
        'input ok, converter ok',
      ])
      expect(report.connectors[0]?.records[0]?.at(-1)?.record?.value).toMatchObject({
        data: { id: 9007199254740993n, card: '' },
      })
    },
  )

  it.for([
    { 'value.converter': 'SnowflakeJsonConverter' },
    registryConverter('SnowflakeAvroConverter'),
  ])('is written for a converter that only reads (%#)', async (converter) => {
    const { connectors } = await trace([{ ...FILE_SINK, ...converter }], '{"id":1}')
    expect(connectors[0]?.records[0]?.at(-1)?.writes).toMatchObject([{ text: '{"id":1}' }])
  })

  it('may be a document with an array of mixed types', async () => {
    const source = {
      name: 'a',
      'connector.class': 'MongoSource',
      database: 'shop',
      collection: 'orders',
    }
    expect(outcomesOf(await trace([source], '{"a":[1,"x"]}'))).toEqual(['input ok, converter ok'])
  })

  it('is dropped or skips a transform, depending on a predicate', async () => {
    const filter = {
      ...transforms({ f: { type: 'Filter', predicate: 'p' } }),
      predicates: 'p',
      'predicates.p.type': 'RecordIsTombstone',
    }
    const report = await trace(
      [{ ...FILE_SINK, ...SCHEMALESS, ...filter }],
      '[{"id":1},{"value":null}]',
    )
    expect(report.verdict).toBe('passed')
    expect(outcomesOf(report, 2)).toEqual([
      'input ok, converter ok, transform skipped, connector ok',
      'input ok, converter ok, transform dropped',
    ])
  })

  it('fails in the converter of a sink that expects a schema, unless it has one', async () => {
    const sink = {
      ...FILE_SINK,
      'errors.tolerance': 'all',
      'errors.deadletterqueue.topic.name': 'bad',
    }
    const report = await trace([sink], '[{"id":1},{"schema":{"type":"int32"},"payload":1}]')
    expect(outcomesOf(report, 2)).toEqual([
      'input ok, converter failed',
      'input ok, converter ok, connector ok',
    ])
    expect(report.connectors[0]?.findings).toMatchObject([
      { severity: 'error', message: expect.stringContaining('dead letter queue bad') },
    ])
  })

  it('fails in a transform that needs a missing field', async () => {
    const settings = transforms({
      u: { type: UNWRAP },
      k: { type: 'ValueToKey', fields: 'absent' },
    })
    const report = await trace([{ ...APPEND_ONLY, ...settings }], ROW)
    expect(outcomesOf(report)).toEqual(['input ok, transform ok, transform failed'])
    expect(summaryOf(report)).toEqual(['record-fails transforms.k.type'])
  })

  it('causes a warning if a Debezium transform does not recognize it', async () => {
    const report = await trace(
      [{ ...FILE_SINK, ...registryConverter(), ...MASKED }],
      '{"card":"4111"}',
    )
    expect(summaryOf(report)).toEqual(['doubtful transforms.u.type'])
  })

  it('stops at a class that Kafkette does not have, and so does not reach the sink', async () => {
    const report = await trace(
      [{ ...POSTGRES, 'value.converter': 'com.example.XmlConverter' }, JDBC_SINK],
      ROW,
    )
    expect(outcomesOf(report)).toEqual(['input ok, converter unchecked'])
    expect(report.connectors.map(({ verdict }) => verdict)).toEqual(['incomplete', 'incomplete'])
  })

  it('does not show the value of a config provider', async ({ onTestFinished }) => {
    vi.stubEnv('CHECK_SECRET', 'canary-secret')
    onTestFinished(() => void vi.unstubAllEnvs())
    const insert = transforms({
      h: { type: 'InsertHeader', header: 'auth', 'value.literal': '${env:CHECK_SECRET}' },
    })
    const worker = { 'config.providers': 'env', 'config.providers.env.class': 'EnvVar' }
    const { connectors } = await trace([{ ...FILE_SINK, ...SCHEMALESS, ...insert }], '{}', {
      worker,
    })
    expect(connectors[0]?.records[0]?.at(-1)?.record?.headers).toMatchObject([
      { value: { data: '${env:CHECK_SECRET}' } },
    ])
  })

  it('passes through every public sample without a connection', async ({ onTestFinished }) => {
    const connect = vi.spyOn(Socket.prototype, 'connect').mockImplementation(() => {
      throw new Error('The check opened a connection')
    })
    onTestFinished(() => connect.mockRestore())
    const samples = readFileSync(
      new URL('../../../connectors/samples.json', import.meta.url),
      'utf8',
    )
    const { connectors } = await check([samples], { samples: parseSamples(ROW) })
    expect(connectors.filter(({ records }) => records.length > 0).length).toBeGreaterThan(20)
    expect(connect).not.toHaveBeenCalled()
  })

  it.each([
    '{',
    '[]',
    '{"value":1,"headers":[]}',
    '{"value":1,"header":{}}',
    '{"value":1,"timestamp":"now"}',
  ])('is rejected if it is %s', (text) => {
    expect(() => parseSamples(text)).toThrow(/sample record/)
  })
})
