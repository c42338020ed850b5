import { expect, test } from 'vitest'
import { failsOrWarns, inBothModes, writeOnce } from '../../support/connectors/both-modes.ts'
import { failureOf } from '../../support/fixture/connector-runs.ts'
import { AIVEN, deadLetterQueue, ELASTIC, numbered, type SearchSetup } from './search-setup.ts'

const MALFORMED = [
  { key: 'a', value: { n: 1 } },
  { key: 'b', value: { n: 'not a number' } },
  { key: 'c', value: { n: 3 } },
]

export function errorCases(s: SearchSetup) {
  toleranceCases(s)
  failureCases(s)
}

function toleranceCases(s: SearchSetup) {
  test.for([
    ['bad-elastic', ELASTIC, [1, 3, 4, 5, 6, 7]],
    // Aiven's connector ignores tombstones by default.
    ['bad-aiven', AIVEN, [1, 3, 4, 5, 6]],
  ] as const)('%s sends them to the dead letter queue', async ([name, className, offsets]) => {
    const invalid = [
      { value: { n: 4 } },
      { key: '', value: { n: 5 } },
      { key: 'é'.repeat(257), value: { n: 6 } },
      { key: 'list', value: '[1]' },
      { key: 'a', value: null },
    ]
    await s.write(name, className, [...MALFORMED, ...invalid], deadLetterQueue(name))
    expect(await s.deadLetters(name)).toEqual(offsets)
    expect(await s.documents(name)).toEqual({ a: { n: 1 }, c: { n: 3 } })
  })

  test('behavior.on.malformed.documents and drop.invalid.message skip them', async () => {
    const settings = { 'behavior.on.malformed.documents': 'ignore', 'drop.invalid.message': true }
    await s.write('skipped', ELASTIC, [...MALFORMED, { value: { n: 4 } }], settings)
    expect(await s.documents('skipped')).toEqual({ a: { n: 1 }, c: { n: 3 } })
  })

  test.for([ELASTIC, AIVEN])('in strict mode, errors.tolerance does not cover %s', async (sink) => {
    const settings = {
      'connection.url': s.server.url,
      'schema.ignore': 'true',
      'errors.tolerance': 'all',
    }
    const given = {
      sink,
      settings,
      records: [{ key: 'a', value: 'no document' }],
      hasDeadLetterQueue: true,
    }
    expect(await inBothModes(given)).toMatchObject(
      failsOrWarns(expect.stringContaining('kind of record')),
    )
  })

  test('in strict mode, a delete after upserts can be lost, as in the Java connector', async () => {
    const settings = {
      'connection.url': s.server.url,
      'schema.ignore': 'true',
      'write.method': 'upsert',
      'behavior.on.null.values': 'delete',
    }
    const given = {
      sink: ELASTIC,
      settings,
      records: [{ topic: 'deleted', originalTopic: 'deleted', key: 'a', value: null }],
    }
    await s.rest('PUT', 'deleted/_doc/a', { n: 1 })
    expect(await writeOnce(given, true)).toMatchObject({
      error: '',
      differences: [expect.stringContaining('accepts only Elasticsearch')],
    })
    expect(await s.documents('deleted')).toEqual({ a: { n: 1 } })
    expect((await writeOnce(given, false)).differences).toEqual([
      expect.stringContaining('loses it'),
    ])
    expect(await s.documents('deleted')).toEqual({})
  })

  test('an older version is reported if behavior.on.version.conflict says so', async () => {
    await s.rest('PUT', 'stale/_doc/k1?version=100&version_type=external', { n: 100 })
    const settings = { ...deadLetterQueue('stale'), 'behavior.on.version.conflict': 'report' }
    await s.write('stale', AIVEN, numbered(2), settings)
    expect(await s.deadLetters('stale')).toEqual([1])
    expect(await s.documents('stale')).toEqual({ k0: { n: 0 }, k1: { n: 100 } })
  })

  test('a topic name cannot escape into a URL', async () => {
    const names = ['*', 'a,b', '../x', 'a?b', '__all', '<a{now}>', 'a\0', 'a"', '%2a$1', '..']
    const records = names.map((to) => ({ key: 'a', value: { to } }))
    await s.write('renamed', ELASTIC, records, {
      ...deadLetterQueue('renamed'),
      transforms: 'route',
      'transforms.route.type': 'test.TopicFromValue',
    })
    expect(await s.deadLetters('renamed')).toEqual([0, 1, 2, 3, 4, 5, 6, 7])
    expect(await s.documents('%252a$1')).toEqual({ a: { to: '%2a$1' } })
    expect(await s.documents('dotdot')).toEqual({ a: { to: '..' } })
  })
}

function failureCases(s: SearchSetup) {
  test.for([
    ['strict', {}],
    ['explicit', { ...deadLetterQueue('explicit'), 'behavior.on.malformed.documents': 'fail' }],
  ] as const)('a malformed document fails the %s task uncommitted', async ([name, settings]) => {
    await s.sink(name, ELASTIC, MALFORMED, settings)
    expect(await failureOf(s.k, name)).toMatch(/offset 1 of .*mapper_parsing_exception/)
    expect(await s.committed(name)).toBeLessThanOrEqual(1)
  })

  test('a blocked index fails the task even with errors.tolerance=all', async () => {
    await s.rest('PUT', 'blocked', { settings: { 'index.blocks.write': true } })
    await s.sink('blocked', AIVEN, numbered(1), deadLetterQueue('blocked'))
    expect(await failureOf(s.k, 'blocked')).toMatch(/"blocked".*cluster_block_exception/)
    expect(await s.committed('blocked')).toBe(0)
  })

  test.for([
    ['schemaless', ELASTIC, { 'schema.ignore': false }, 'Set schema.ignore=true'],
    [
      'unmapped',
      AIVEN,
      { 'existing.resource.type': 'index', 'topic.to.existing.resource.mapping': 'unmapped:nope' },
      '"nope", but OpenSearch has no such index',
    ],
    [
      'untemplated',
      ELASTIC,
      { 'data.stream.type': 'metrics', 'data.stream.dataset': 'x' },
      'create the data stream "metrics-x-untemplated"',
    ],
  ] as const)(
    'the status names the problem of the %s task',
    async ([name, type, settings, text]) => {
      await s.sink(name, type, numbered(1), settings)
      expect(await failureOf(s.k, name)).toContain(text)
    },
  )
}
