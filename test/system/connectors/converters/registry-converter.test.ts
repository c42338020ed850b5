import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createWorkerLogger } from '../../../../connect/common/worker-event.ts'
import { withConverterDefaults } from '../../../../connect/config/converter-defaults.ts'
import { listPlugins } from '../../../../connect/config/plugin-settings.ts'
import { validateConnector } from '../../../../connect/config/validate-connector.ts'
import { parseStandaloneConfig } from '../../../../connect/config/worker-config.ts'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import {
  DataError,
  RetriableConnectError,
  Schema,
  STRING_SCHEMA,
  type Properties,
} from '../../../../connect/plugin-api.ts'
import { Plugins } from '../../../../connect/plugins/plugins.ts'
import { registryConverterPlugins } from '../../../../connectors/converters/converter-plugins.ts'
import { bundledPlugins } from '../../../../connectors/index.ts'

const [avro] = registryConverterPlugins
const STRING = { id: 7, version: 3, schema: '"string"' }
/** The string "a" with schema ID 7. */
const BYTES = Buffer.from('00000000070261', 'hex')

/** The mock registry sends the responses in order, and does not respond after the last one. */
async function start(responses: (readonly [number, object])[], settings: Properties = {}) {
  const requests: string[] = []
  const warnings: string[] = []
  const server = createServer((request, response) => {
    requests.push(`${request.method} ${request.url}`)
    const [status, body] = responses.shift() ?? []
    if (status !== undefined) response.writeHead(status).end(JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  const properties = { 'schema.registry.url': url, 'retries.wait.ms': '1', ...settings }
  const converter = avro!.create(properties, 'value', { warn: (text) => warnings.push(text) })
  return { converter, requests, warnings, server }
}

describe('a registry converter', () => {
  it('retries, and then writes equal schemas synchronously', async () => {
    const { converter, requests } = await start([
      [503, {}],
      [429, {}],
      [408, {}],
      [200, STRING],
    ])
    expect(converter.fromConnectData('t', STRING_SCHEMA, null)).toBeNull()
    expect(await converter.fromConnectData('t', STRING_SCHEMA, 'a')).toEqual(BYTES)
    expect(converter.fromConnectData('t', new Schema('STRING'), 'a')).toEqual(BYTES)
    expect(requests).toEqual(Array(4).fill('POST /subjects/t-value/versions?normalize=false'))
  })

  it('takes the version from the subject, if the subject has the schema', async () => {
    const { converter } = await start([
      [200, STRING],
      [200, STRING],
      [404, {}],
    ])
    expect((await converter.toConnectData('t', BYTES)).schema?.version).toBe(3)
    expect((await converter.toConnectData('u', BYTES)).schema?.version).toBeNull()
    expect(converter.toConnectData('t', BYTES)).toMatchObject({ value: 'a' })
  })

  it.each([
    ['-1', 1],
    ['0', 2],
  ])('caches the latest version with latest.cache.ttl.sec=%s', async (ttl, count) => {
    const { converter, requests } = await start(
      [
        [200, STRING],
        [200, STRING],
      ],
      {
        'auto.register.schemas': 'false',
        'use.latest.version': 'true',
        'latest.cache.ttl.sec': ttl,
      },
    )
    expect(await converter.fromConnectData('t', STRING_SCHEMA, 'a')).toEqual(BYTES)
    expect(await converter.fromConnectData('t', STRING_SCHEMA, 'a')).toEqual(BYTES)
    expect(requests).toEqual(Array(count).fill('GET /subjects/t-value/versions/latest'))
  })

  it('distinguishes bad data from an outage', async () => {
    const { converter } = await start(
      [
        [404, {}],
        [200, { ...STRING, schemaType: 'JSON' }],
        [409, {}],
        [500, {}],
      ],
      { 'max.retries': '0' },
    )
    expect(() => converter.toConnectData('t', Buffer.from('{"a":1}'))).toThrow(DataError)
    await expect(converter.toConnectData('t', BYTES)).rejects.toThrow(DataError)
    await expect(converter.toConnectData('t', BYTES)).rejects.toThrow('expects type AVRO')
    await expect(converter.fromConnectData('t', STRING_SCHEMA, 'a')).rejects.toThrow(DataError)
    await expect(converter.toConnectData('t', BYTES)).rejects.toThrow(RetriableConnectError)
  })

  it('cancels its request when it is closed', async () => {
    const { converter, server } = await start([])
    const pending = converter.toConnectData('t', BYTES)
    await once(server, 'request')
    converter.close!()
    await expect(pending).rejects.toThrow('Failed to fetch schema 7')
  })

  it('warns about settings that have no effect', async () => {
    const { warnings } = await start([], { 'max.retry': '1', 'http.read.timeout.ms': '5' })
    expect(warnings).toEqual(['max.retry has no effect (did you mean "max.retries"?)'])
  })
})

describe('validation', () => {
  const plugins = new Plugins([...builtinPlugins, ...bundledPlugins])
  const worker = parseStandaloneConfig(
    {
      'bootstrap.servers': 'a:1',
      'key.converter': 'Json',
      'value.converter': 'Json',
      'offset.storage.file.filename': 'f',
    },
    createWorkerLogger(() => undefined, null),
  )
  const validate = (settings: Properties, converterDefaults: Properties = {}) =>
    validateConnector(
      { name: 'c', 'connector.class': 'FileStreamSource', topic: 't', ...settings },
      { worker: { ...worker, converterDefaults }, plugins, distributed: null },
    )

  it.each([
    [{ 'value.converter': 'Avro' }, 'value.converter.schema.registry.url', 'Missing required'],
    [
      { 'key.converter': 'Protobuf', 'key.converter.schema.registry.url': 'a' },
      'key.converter.schema.registry.url',
      'entry 1 is invalid',
    ],
    [
      {
        'key.converter': 'Avro',
        'key.converter.schema.registry.url': 'http://a',
        'key.converter.rule.executors': 'x',
      },
      'key.converter.rule.executors',
      'not supported',
    ],
    [{ 'header.converter': 'JsonSchemaConverter' }, 'header.converter', 'only keys and values'],
  ])('rejects %j', async (settings, name, text) => {
    const { configs } = await validate(settings)
    expect(
      configs.map(({ value }) => value).filter(({ errors }) => errors.length > 0),
    ).toMatchObject([{ name, errors: [expect.stringContaining(text)] }])
  })

  it('applies the defaults without showing their password', async () => {
    const infos = await validate(
      { 'value.converter': 'Avro' },
      { 'schema.registry.url': 'http://me:hunter2@a' },
    )
    expect(infos.error_count).toBe(0)
    expect(JSON.stringify(infos)).not.toContain('hunter2')
  })

  it('gives no defaults to a converter with its own URL, or without that setting', () => {
    const converterDefaults = { 'schema.registry.url': 'http://a', 'basic.auth.user.info': 'a:b' }
    const own = { 'schema.registry.url': 'http://b' }
    const json = plugins.find(['converter'], 'Json', '')
    expect(withConverterDefaults({ converterDefaults }, avro!, {})).toEqual(converterDefaults)
    expect(withConverterDefaults({ converterDefaults }, avro!, own)).toEqual(own)
    expect(withConverterDefaults({ converterDefaults }, json, {})).toEqual({})
  })

  it('does not list the converters as header converters', () => {
    expect(listPlugins(plugins).filter((each) => each.class === avro!.className)).toMatchObject([
      { type: 'converter' },
    ])
  })
})
