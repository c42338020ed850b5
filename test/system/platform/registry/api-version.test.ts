import { expect, it, onTestFinished } from 'vitest'
import { startCluster, type RegistryOptions } from '../../../../fixture/index.ts'
import { avro, call } from '../../../support/fixture/registry-requests.ts'

const schema = avro('x')
const metadata = { properties: { owner: 'shop' } }

async function start(registry: RegistryOptions) {
  const k = await startCluster({ registry, topics: { a: {} } })
  onTestFinished(() => k.stop())
  return { k, api: (request: string, body?: unknown) => call(k.registry.url, request, body) }
}

it('has only the routes, parameters and fields of 6.2', async () => {
  const { k, api } = await start({ version: '6.2' })
  expect(await api('POST /subjects/a/versions', { schema, metadata })).toEqual({ id: 1 })
  expect(await api('GET /schemas')).toEqual([{ subject: 'a', version: 1, id: 1, schema }])
  expect(await api('GET /subjects?subjectPrefix=b&limit=0')).toEqual(['a'])
  expect(await api('GET /config/a')).toBe(40401)
  expect(await api('DELETE /config/a')).toBe(405)
  for (const path of ['/contexts', '/contexts/.eu/subjects', '/v1/metadata/version']) {
    expect(await api(`GET ${path}`)).toBe(404)
  }
  await k.produce('a', [{ value: { x: 'y' } }], { valueSchema: { schema } })
  expect((await k.read('a'))[0]?.decoded).toEqual({ x: 'y' })
})

it('responds as 7.5, selected by the setting', async () => {
  const { api } = await start({ properties: { 'kafkette.registry.version': '7.5.3 ' } })
  expect(await api('GET /v1/metadata/version')).toMatchObject({ version: '7.5.3' })
  expect(await api('POST /subjects/a/versions', { schema })).toEqual({ id: 1 })
  expect(await api('POST /subjects/a/versions', { metadata })).toMatchObject({ schema, metadata })
  expect(await api('GET /schemas/ids/1?subject=a')).toEqual({ schema })
  expect(await api('PUT /config', { normalize: true, compatibilityPolicy: 'LENIENT' })).toEqual({
    normalize: true,
  })
  expect(await api('DELETE /mode')).toBe(405)
  expect(await api('DELETE /mode/a')).toBe(40401)
})

it.each([
  [undefined, '8.0.0', 409, { mode: 'READWRITE' }],
  ['8.0', '8.0.0', 409, 405],
  ['8.2', '8.2.0', 40901, { mode: 'READWRITE' }],
])('with version %s, reports %s and uses error %i', async (given, version, code, deletion) => {
  const { api } = await start({ version: given, subjects: { a: { schema } } })
  expect(await api('GET /v1/metadata/version')).toMatchObject({ version })
  expect(await api('GET /schemas/ids/1')).toMatchObject({ schemaType: 'AVRO', deleted: false })
  expect(await api('POST /subjects/a/versions', { schema: avro('y') })).toBe(code)
  expect(await api('DELETE /mode')).toEqual(deletion)
})

it.each(['5.5', '7.10', 7.4])('rejects the version %j', async (version) => {
  await expect(start({ version: version as string })).rejects.toThrow(
    `Option "registry.version" is ${JSON.stringify(version)}; expected a Confluent release from "6.2" to "8.3"`,
  )
})
