import { createServer } from 'node:http'
import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { startCluster, type Cluster } from '../../../../fixture/index.ts'
import { avro, call, REGISTRY_JSON, send } from '../../../support/fixture/registry-requests.ts'

let k: Cluster
const api = (request: string, body?: unknown) => call(k.registry.url, request, body)
const raw = (request: string, body?: unknown, headers?: object) =>
  send(k.registry.url, request, body, headers)

/** Returns the ID, or the error code. */
async function register(subject: string, schema: string | object, query = '') {
  const body = typeof schema === 'string' ? { schema } : schema
  const result = await api(`POST /subjects/${encodeURIComponent(subject)}/versions${query}`, body)
  return typeof result === 'number' ? result : (result as { id: number }).id
}

beforeAll(async () => {
  k = await startCluster({ registry: true })
})
beforeEach(() => k.reset())
afterAll(() => k.stop())

describe('subjects and IDs', () => {
  it('gives equal schemas one ID, within and across subjects', async () => {
    const id = await register('a', avro('x'))
    expect(await register('a', JSON.stringify(JSON.parse(avro('x')), null, 2))).toBe(id)
    expect(await register('b', avro('x'))).toBe(id)
    const next = await register('a', avro('x', 'y?'))
    expect(next).toBeGreaterThan(id)
    expect(await api('GET /subjects')).toEqual(['a', 'b'])
    expect(await api('GET /subjects?offset=1&limit=5')).toEqual(['b'])
    expect(await api('GET /subjects/a/versions')).toEqual([1, 2])
    expect(await api('GET /subjects/a/versions/latest')).toEqual({
      subject: 'a',
      version: 2,
      id: next,
      guid: expect.stringMatching(/^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/),
      schemaType: 'AVRO',
      deleted: false,
      schema: avro('x', 'y?'),
    })
    expect(await api(`GET /schemas/ids/${id}?fetchMaxId=true`)).toMatchObject({
      schema: avro('x'),
      maxId: next,
    })
    expect(await api(`GET /schemas/ids/${id}?subject=b`)).toMatchObject({
      subject: 'b',
      version: 1,
    })
    expect(await api(`GET /schemas/ids/${id}/subjects`)).toEqual(['a', 'b'])
    expect(await api(`GET /schemas/ids/${next}/versions`)).toEqual([{ subject: 'a', version: 2 }])
    expect(await api('POST /subjects/a', { schema: avro('x') })).toMatchObject({ id, version: 1 })
    expect(await api('GET /schemas?subjectPrefix=a&latestOnly=true')).toMatchObject([{ id: next }])
    expect((await raw('GET /subjects/a/versions/1/schema')).text).toBe(avro('x'))
    expect((await raw(`GET /schemas/ids/${id}/schema`)).text).toBe(avro('x'))
    const { guid } = (await api(`GET /schemas/ids/${id}`)) as { guid: string }
    expect(await api(`GET /schemas/guids/${guid}/ids`)).toEqual([{ context: '.', id }])
  })

  it('gives the same text different IDs in different formats', async () => {
    const schema = '{"type":"array","items":{"type":"string","title":"a"}}'
    expect(await register('a', schema)).not.toBe(
      await register('b', { schema, schemaType: 'JSON' }),
    )
  })

  it.each(['a/b', 'x?y#z%2F', '__proto__', '<b>"é"', 'x'.repeat(1000)])(
    'keeps the subject %.20s intact',
    async (subject) => {
      await register(subject, '"int"')
      expect(await api('GET /subjects')).toEqual([subject])
      expect(await api(`DELETE /subjects/${encodeURIComponent(subject)}`)).toEqual([1])
    },
  )

  it.each([
    ['GET /subjects/none/versions', undefined, 40401],
    ['GET /subjects/none/versions/1', undefined, 40401],
    ['GET /subjects/a/versions/2', undefined, 40402],
    ['GET /subjects/a/versions/0', undefined, 42202],
    ['GET /subjects/a/versions/2147483648', undefined, 42202],
    ['GET /schemas/ids/999999', undefined, 40403],
    ['GET /schemas/ids/one', undefined, 404],
    ['GET /subjects?limit=many', undefined, 400],
    ['GET /subjects/%E0/versions', undefined, 400],
    ['GET /nothing', undefined, 404],
    ['PUT /subjects', {}, 405],
    ['POST /subjects/none', { schema: '"int"' }, 40401],
    ['POST /subjects/a', { schema: '"int"' }, 40403],
    ['POST /subjects/a/versions', { schema: '"int"' }, 409],
    ['POST /subjects/a/versions', { schemaType: 'JSON', schema: '{}' }, 409],
    ['POST /subjects/b/versions', { schema: '' }, 42201],
    ['POST /subjects/b/versions', { schema: '"int"', schemaType: 'XML' }, 42201],
    ['POST /subjects/b/versions', { schema: '"int"', references: [null] }, 42201],
    ['POST /subjects/b/versions', { schema: '"int"', version: 2 }, 42201],
    ['POST /subjects/b/versions', { schema: '"int"', id: 7 }, 42205],
    ['POST /subjects/b/versions', { schema: { type: 'int' } }, 400],
    ['POST /subjects/b/versions', '{"schema":', 400],
    ['POST /subjects/b/versions', '', 422],
    ['POST /subjects/b%0A/versions', { schema: '"int"' }, 42208],
    ['POST /subjects/__GLOBAL/versions', { schema: '"int"' }, 42208],
    ['POST /compatibility/subjects/a/versions/2', { schema: '"int"' }, 40402],
    ['PUT /config', { compatibility: 'sideways' }, 42203],
    ['PUT /config', { compatibilityLevel: 'FULL' }, 42203],
    ['PUT /config', { validateFields: true }, 422],
    ['GET /config/a', undefined, 40408],
    ['DELETE /config/a', undefined, 40401],
    ['PUT /mode', { mode: 'sleepy' }, 42204],
    ['PUT /mode', { mode: 'IMPORT' }, 42205],
    ['PUT /mode', { mod: 'READONLY' }, 42204],
    ['GET /mode/a', undefined, 40409],
    ['DELETE /subjects/none', undefined, 40401],
    ['DELETE /subjects/a?permanent=true', undefined, 40405],
    ['DELETE /subjects/a/versions/1?permanent=true', undefined, 40407],
  ])('rejects %s %j with %i', async (request, body, code) => {
    await register('a', avro('x'))
    expect(await api(request, body)).toBe(code)
    expect(await api('GET /subjects')).toEqual(['a'])
  })

  it('negotiates media types, and rejects requests from other sites', async () => {
    const body = { schema: '"int"' }
    const post = (headers: object) => raw('POST /subjects/a/versions', body, headers)
    expect(await post({})).toMatchObject({ status: 200, type: REGISTRY_JSON })
    expect(await post({ accept: 'application/json' })).toMatchObject({ type: 'application/json' })
    expect((await post({ 'content-type': 'application/json; charset=utf-8' })).status).toBe(200)
    expect((await post({ 'content-type': 'text/plain' })).status).toBe(415)
    expect((await post({ accept: 'text/xml' })).status).toBe(406)
    expect((await post({ origin: 'https://example.com' })).status).toBe(403)
  })

  it('normalizes on request, or if the config says so', async () => {
    const [first, second] = ['"a":1,"b":2', '"b":2,"a":1'].map((props) => `{"type":"int",${props}}`)
    expect(await register('plain', first!)).not.toBe(await register('plain', second!))
    const id = await register('asked', first!, '?normalize=true')
    expect(await register('asked', second!, '?normalize=TRUE')).toBe(id)
    await api('PUT /config/configured', { normalize: true })
    expect(await register('configured', second!)).toBe(id)
  })

  it('stores metadata and rules, and passes them on to the next version', async () => {
    const metadata = { properties: { owner: 'billing' } }
    const ruleSet = { domainRules: [{ name: 'positive', kind: 'CONDITION', expr: 'x > 0' }] }
    const id = await register('a', { schema: avro('x'), metadata, ruleSet })
    expect(await register('a', avro('x'))).toBe(id)
    await api('PUT /config/a', { overrideMetadata: { properties: { tier: '1' } } })
    await register('a', avro('x', 'y?'))
    expect(await api('GET /subjects/a/metadata?key=owner&value=billing')).toMatchObject({
      version: 2,
      metadata: { properties: { owner: 'billing', tier: '1' } },
      ruleSet,
    })
  })

  it('applies configured rules to a known schema, and removes rules on request', async () => {
    const ruleSet = { domainRules: [{ name: 'positive' }] }
    const plain = await register('a', '"int"')
    await api('PUT /config/a', { defaultRuleSet: ruleSet })
    const ruled = await register('a', '"int"')
    expect(await api(`GET /schemas/ids/${ruled}`)).toMatchObject({ ruleSet })
    expect(await register('a', '"int"')).toBe(ruled)
    await api('DELETE /config/a')
    expect(await api('POST /subjects/a', { schema: '"int"' })).toMatchObject({ id: plain })
    const cleared = await register('a', { schema: '"long"', ruleSet: { domainRules: [] } })
    expect(await api(`GET /schemas/ids/${cleared}`)).toHaveProperty('ruleSet', {})
  })

  it('keeps contexts apart, under both notations', async () => {
    await register('orders', '"int"')
    expect(await register(':.eu:orders', '"long"')).toBe(1)
    await api('POST /contexts/.eu/subjects/only-eu/versions', { schema: '"string"' })
    expect(await api('GET /contexts')).toEqual(['.', '.eu'])
    expect(await api('GET /subjects')).toEqual([':.eu:only-eu', ':.eu:orders', 'orders'])
    expect(await api('GET /contexts?contextPrefix=.e')).toEqual(['.eu'])
    expect(await api('GET /subjects?subjectPrefix=')).toEqual(['orders'])
    expect(await api('GET /schemas')).toMatchObject([{ subject: 'orders' }])
    expect(await api('GET /schemas?subjectPrefix=:*:')).toHaveLength(3)
    expect(await api('GET /contexts/.eu/subjects')).toEqual([':.eu:only-eu', ':.eu:orders'])
    expect(await api('GET /schemas/ids/1?subject=:.eu:')).toMatchObject({ schema: '"long"' })
    expect(await api('GET /contexts/.eu/schemas/ids/2')).toMatchObject({ schema: '"string"' })
    expect(await api('GET /subjects/only-eu/versions/1')).toMatchObject({ subject: ':.eu:only-eu' })
    await api('PUT /contexts/.eu/config', { compatibility: 'NONE' })
    expect(await register(':.eu:orders', '"boolean"')).toBe(3)
    expect(await register('orders', '"boolean"')).toBe(409)
    expect(await api('DELETE /contexts/.eu')).toBe(42211)
  })

  it('follows an alias', async () => {
    const id = await register('orders', '"int"')
    await api('PUT /config/sales', { alias: 'orders' })
    expect(await api('GET /subjects/sales/versions/1')).toMatchObject({ subject: 'orders', id })
    await api('PUT /config/sales', { alias: ':.:' })
    expect(await register('sales', '"int"')).toBe(42208)
  })
})

describe('deletion', () => {
  it('keeps the ID after a soft delete, and never reuses it after a hard delete', async () => {
    const [first, second] = [await register('a', avro('gone')), await register('a', avro())]
    expect(await api('DELETE /subjects/a/versions/1')).toBe(1)
    expect(await api('DELETE /subjects/a/versions/1')).toBe(40406)
    expect(await api('GET /subjects/a/versions')).toEqual([2])
    expect(await api('GET /subjects/a/versions?deleted=true&deletedAsNegative=true')).toEqual([
      -1, 2,
    ])
    expect(await api('GET /subjects/a/versions/1')).toBe(40402)
    expect(await api('GET /subjects/a/versions/1?deleted=true')).toMatchObject({ id: first })
    expect(await api(`GET /schemas/ids/${first}`)).toMatchObject({ schema: avro('gone') })
    await api('PUT /config/a', { compatibility: 'FULL' })
    expect(await api('DELETE /subjects/a')).toEqual([2])
    expect(await api('DELETE /subjects/a')).toBe(40404)
    expect([await api('GET /subjects'), await api('GET /subjects?deleted=true')]).toEqual([
      [],
      ['a'],
    ])
    expect(await api('DELETE /subjects/a?permanent=true')).toEqual([1, 2])
    expect(await api(`GET /schemas/ids/${first}`)).toBe(40403)
    expect(await api('GET /config/a')).toBe(40408)
    expect(await register('a', avro('gone'))).toBeGreaterThan(Math.max(first, second))
    expect(await api('GET /subjects/a/versions')).toEqual([1])
  })

  it('never regards a soft-deleted version as the latest', async () => {
    await register('a', '"int"')
    await register('a', '"long"')
    await api('DELETE /subjects/a/versions/2')
    expect(await api('GET /subjects/a/versions/latest?deleted=true')).toMatchObject({ version: 1 })
  })

  it('gives a soft-deleted schema its old ID and a new version', async () => {
    const id = await register('a', avro('x'))
    await api('DELETE /subjects/a')
    expect(await register('a', avro('x'))).toBe(id)
    expect(await api('GET /subjects/a/versions?deleted=true')).toEqual([2])
  })
})

describe('references', () => {
  const CASES = {
    AVRO: ['Part', '{"type":"enum","name":"Part","symbols":["A"]}', '["null","Part"]'],
    JSON: ['part.json', '{"type":"string"}', '{"items":{"$ref":"part.json"}}'],
    PROTOBUF: [
      'part.proto',
      'syntax = "proto3"; message Part {}',
      'syntax = "proto3"; import "part.proto"; message All { Part p = 1; }',
    ],
  }

  it.each(Object.entries(CASES))(
    'resolves and protects them in %s',
    async (schemaType, [name, part, schema]) => {
      const references = [{ name, subject: 'part', version: -1 }]
      expect(await register('all', { schemaType, schema, references })).toBe(42201)
      await register('part', { schemaType, schema: part })
      expect(await register('all', { schemaType, schema })).toBe(42201)
      const id = await register('all', { schemaType, schema, references })
      expect(await api(`GET /schemas/ids/${id}`)).toMatchObject({
        references: [{ name, version: 1 }],
      })
      expect(await api('GET /subjects/part/versions/1/referencedby')).toEqual([id])
      expect(await api('DELETE /subjects/part')).toBe(42206)
      await api('DELETE /subjects/all')
      expect(await api('DELETE /subjects/part/versions/1')).toBe(1)
      expect(await api('DELETE /subjects/part?permanent=true')).toBe(42206)
      expect(await api('PUT /mode/part', { mode: 'IMPORT' })).toBe(42206)
    },
  )

  it('finds an Avro schema by its text with the references inlined', async () => {
    const [name, part, schema] = CASES.AVRO
    await register('part', part!)
    const id = await register('all', {
      schema,
      references: [{ name, subject: 'part', version: 1 }],
    })
    expect(await api('POST /subjects/all', { schema: `["null",${part}]` })).toMatchObject({ id })
    expect(await register('all', `["null",${part}]`)).toBe(id)
  })

  it('counts repeated references against the limit', async () => {
    const [name, part, schema] = CASES.AVRO
    await register('part', part!)
    const references = Array.from({ length: 1001 }, () => ({ name, subject: 'part', version: 1 }))
    expect(await register('all', { schema, references })).toBe(42201)
  })
})

describe('compatibility levels', () => {
  const json = (type: string | string[]) => JSON.stringify({ type })
  const proto = (...messages: string[]) =>
    `syntax = "proto3"; ${messages.map((it) => `message ${it} {}`).join(' ')}`
  /** The wide schema reads the narrow one's data, but not the reverse. The other one reads neither. */
  const FORMATS = {
    AVRO: { narrow: '"int"', wide: '"long"', same: '{"type":"int","doc2":1}', other: '"string"' },
    JSON: {
      narrow: json('integer'),
      wide: json('number'),
      same: '{"type":"integer","title":"n"}',
      other: json('string'),
    },
    PROTOBUF: {
      narrow: proto('A'),
      wide: proto('A', 'B'),
      same: `${proto('A')} enum e { X = 0; }`,
      other: proto('C'),
    },
  }
  const HISTORIES = {
    widened: ['narrow', 'wide'],
    narrowed: ['wide', 'narrow'],
    annotated: ['narrow', 'same'],
    replaced: ['narrow', 'other'],
    'annotated after a replacement': ['other', 'narrow', 'same'],
  } as const
  const ACCEPTED = {
    NONE: Object.keys(HISTORIES),
    BACKWARD: ['widened', 'annotated', 'annotated after a replacement'],
    FORWARD: ['narrowed', 'annotated', 'annotated after a replacement'],
    FULL: ['annotated', 'annotated after a replacement'],
    BACKWARD_TRANSITIVE: ['widened', 'annotated'],
    FORWARD_TRANSITIVE: ['narrowed', 'annotated'],
    FULL_TRANSITIVE: ['annotated'],
  }
  const table = Object.entries(FORMATS).flatMap(([type, schemas]) =>
    Object.entries(ACCEPTED).map(([level, expected]) => ({ type, schemas, level, expected })),
  )

  it.each(table)('$type $level', async ({ type: schemaType, schemas, level, expected }) => {
    await api('PUT /config', { compatibility: 'none' })
    const accepted = []
    for (const [subject, history] of Object.entries(HISTORIES)) {
      const path = encodeURIComponent(subject)
      const bodies = history.map((name) => ({ schemaType, schema: schemas[name] }))
      for (const body of bodies.slice(0, -1)) await register(subject, body)
      await api(`PUT /config/${path}`, { compatibility: level })
      const tested = await api(`POST /compatibility/subjects/${path}/versions`, bodies.at(-1))
      const { status } = await raw(`POST /subjects/${path}/versions`, bodies.at(-1))
      expect([tested, status]).toEqual(
        status === 200 ? [{ is_compatible: true }, 200] : [{ is_compatible: false }, 409],
      )
      if (status === 200) accepted.push(subject)
    }
    expect(accepted).toEqual(expected)
  })

  it('gives reasons if verbose', async () => {
    await register('a', avro('x'))
    const test = (schema: string) =>
      api('POST /compatibility/subjects/a/versions/latest?verbose=true', { schema })
    expect(await test(avro('x', 'y'))).toEqual({
      is_compatible: false,
      messages: [
        expect.stringMatching(/^\{errorType:'READER_FIELD_MISSING_DEFAULT_VALUE', .*'y'/),
        '{oldSchemaVersion: 1}',
        `{oldSchema: '${avro('x')}'}`,
        "{validateFields: 'false', compatibility: 'BACKWARD'}",
      ],
    })
    expect(await test(avro())).toEqual({ is_compatible: true, messages: [] })
    expect(await test('"nothing"')).toMatchObject({ is_compatible: false })
  })

  it('compares only within a compatibility group', async () => {
    const version = (major: string, schema: string) => ({
      schema,
      metadata: { properties: { major } },
    })
    await api('PUT /config/a', { compatibilityGroup: 'major' })
    await register('a', version('1', '"int"'))
    expect(await register('a', version('1', '"string"'))).toBe(409)
    await register('a', version('2', '"string"'))
    expect(await api('GET /subjects/a/versions')).toEqual([1, 2])
  })
})

describe('config and mode', () => {
  it('merges changes, and falls back to the global config', async () => {
    expect(await api('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' })
    expect(await api('PUT /config', { compatibility: 'full' })).toEqual({ compatibility: 'FULL' })
    expect(await api('GET /config/a?defaultToGlobal=true')).toEqual({ compatibilityLevel: 'FULL' })
    await api('PUT /config/a', { compatibility: 'NONE', normalize: true })
    await api('PUT /config/a', { normalize: null, compatibilityGroup: 'major' })
    expect(await api('DELETE /config/a')).toEqual({
      compatibilityLevel: 'NONE',
      compatibilityGroup: 'major',
    })
    expect(await api('DELETE /config')).toEqual({ compatibilityLevel: 'FULL' })
    expect(await api('GET /config')).toEqual({ compatibilityLevel: 'BACKWARD' })
  })

  it('includes the level in a config that does not set it', async () => {
    await api('PUT /config/a', { normalize: true })
    const config = { compatibilityLevel: 'BACKWARD', normalize: true }
    expect([await api('GET /config/a'), await api('DELETE /config/a')]).toEqual([config, config])
  })

  it.each([{}, { mode: null }])('clears the mode with %j', async (body) => {
    await api('PUT /mode', { mode: 'READONLY' })
    expect(await api('PUT /mode', body)).toEqual({})
    expect(await api('GET /mode')).toEqual({ mode: 'READWRITE' })
  })

  it('rejects changes in read-only mode, but still returns known IDs', async () => {
    const id = await register('a', '"int"')
    expect(await api('PUT /mode', { mode: 'READONLY' })).toEqual({ mode: 'READONLY' })
    expect(await register('a', '"int"')).toBe(id)
    expect(await register('a', '"long"')).toBe(42205)
    expect(await api('DELETE /subjects/a')).toBe(42205)
    expect(await api('PUT /config', { compatibility: 'NONE' })).toBe(42205)
    await api('PUT /mode/a', { mode: 'READWRITE' })
    expect(await api('DELETE /subjects/a')).toEqual([1])
    expect(await api('DELETE /mode/a')).toEqual({ mode: 'READWRITE' })
    expect(await api('GET /mode/a?defaultToGlobal=true')).toEqual({ mode: 'READONLY' })
  })

  it('imports IDs and versions, and continues after them', async () => {
    await api('PUT /mode', { mode: 'IMPORT' })
    expect(await register('a', '"int"')).toBe(42205)
    const schema = '{ "type": "boolean" }'
    expect(await register('a', { schema: '"float"', id: 5000, version: 7 })).toBe(5000)
    expect(await register('a', { schema, id: 4000 })).toBe(4000)
    expect(await register('b', { schema: '"int"', id: 5000 })).toBe(42205)
    expect(await register('a', { schema: '"int"', id: 6000, version: 7 })).toBe(42205)
    await api('PUT /mode', { mode: 'READWRITE' })
    expect(await api('POST /subjects/a', { schema: '"boolean"' })).toMatchObject({
      id: 4000,
      version: 8,
      schema,
    })
    expect(await register('b', avro('imported'))).toBe(5001)
  })

  it('rejects a version above the largest one that can be fetched', async () => {
    await api('PUT /mode/:.full:a', { mode: 'IMPORT' })
    await register(':.full:a', { schema: '"int"', id: 1, version: 2 ** 31 - 1 })
    expect(await register(':.full:a', { schema: '"long"', id: 2 })).toBe(42205)
  })
})

describe('hostile schemas', () => {
  const nest = (open: string, core: string, close: string, depth: number) =>
    open.repeat(depth) + core + close.repeat(depth)

  it.each(
    [
      ['invalid', 'AVRO', '{"type":"record"}', 42201],
      ['invalid', 'JSON', '{"type":"record"}', 42201],
      ['invalid', 'PROTOBUF', 'message {', 42201],
      ['unresolved', 'JSON', '{"$ref":"#/a"}', 42201],
      ['deep', 'AVRO', nest('{"type":"array","items":', '"int"', '}', 200), 42201],
      ['deep', 'AVRO', nest('[', '', ']', 400_000), 42201],
      ['deep', 'JSON', nest('{"not":', '{}', '}', 100_000), 42201],
      ['deep', 'PROTOBUF', nest('message A {', '', '}', 50_000), 42201],
      ['oversized', 'AVRO', `{"type":"int","doc":"${'é'.repeat(500_000)}"}`, 42209],
      ['oversized for the topic', 'JSON', `{"title":"${'\\"'.repeat(400_000)}"}`, 42209],
    ].map(([what, schemaType, schema, code]) => ({ what, schemaType, schema, code })),
  )('rejects $what $schemaType', async ({ schemaType, schema, code }) => {
    expect(await register('a', { schemaType, schema })).toBe(code)
    expect(await register('a', '"int"')).toBeLessThan(40_000)
  })

  it('rejects oversized rules before it processes them', async () => {
    const body = { schema: '"int"', ruleSet: { enableAt: 'x'.repeat(3_000_000) } }
    expect((await raw('POST /subjects/a/versions', body)).text).toMatch(/42209.*limit is 1000000/)
  })

  it('rejects references that form a cycle', async () => {
    const version = (subject: string, target: string) => ({
      key: JSON.stringify({ keytype: 'SCHEMA', subject, version: 1, magic: 1 }),
      value: {
        subject,
        version: 1,
        id: subject === 'x' ? 901 : 902,
        schemaType: 'JSON',
        schema: '{}',
        references: [{ name: target, subject: target, version: 1 }],
      },
    })
    await k.produce('_schemas', [version('x', 'y'), version('y', 'x')])
    await expect.poll(() => api('GET /subjects')).toEqual(['x', 'y'])
    const body = {
      schemaType: 'JSON',
      schema: '{}',
      references: [{ name: 'x', subject: 'x', version: 1 }],
    }
    expect((await raw('POST /subjects/a/versions', body)).text).toMatch(
      /42201.*cycle: x version 1 -> y/,
    )
  })

  it('never fetches a remote $ref', async ({ onTestFinished }) => {
    let requests = 0
    const server = createServer((_request, response) => response.end(`{"title":"${++requests}"}`))
    onTestFinished(() => void server.close())
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const $ref = `http://127.0.0.1:${(server.address() as AddressInfo).port}/part.json`
    expect(await register('a', { schemaType: 'JSON', schema: JSON.stringify({ $ref }) })).toBe(
      42201,
    )
    expect(requests).toBe(0)
  })
})
