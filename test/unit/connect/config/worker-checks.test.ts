import { expect, it } from 'vitest'
import type { Properties } from '../../../../connect/api/plugin-types.ts'
import { createWorkerLogger } from '../../../../connect/common/worker-event.ts'
import { parseStandaloneConfig } from '../../../../connect/config/worker-config.ts'
import { resolveWorkerProperties } from '../../../../connect/plugins/config-resolver.ts'
import { Plugins } from '../../../../connect/plugins/plugins.ts'

function parse(more: Properties) {
  const warnings: string[] = []
  const log = createWorkerLogger(({ message }) => void warnings.push(message), null)
  const required = {
    'bootstrap.servers': 'localhost:9092',
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    'offset.storage.file.filename': 'offsets',
  }
  return { warnings, ...parseStandaloneConfig({ ...required, ...more }, log) }
}

it('trims the settings of the worker, its listeners and clients, but not those of plugins', () => {
  const { properties, warnings } = parse({
    'ssl.client.auth': 'required ',
    'admin.listeners.https.ssl.client.auth': 'Required ',
    listeners: 'https://localhost:0',
    'admin.listeners': 'https://localhost:0',
    'producer.acks': 'all ',
    'key.converter.separator': ' ',
  })
  expect(properties).toMatchObject({
    'ssl.client.auth': 'required',
    'admin.listeners.https.ssl.client.auth': 'required',
    'producer.acks': 'all',
    'key.converter.separator': ' ',
  })
  expect(warnings).toEqual([])
})

it.each([
  ['listeners.https.ssl.client.auth', 'require'],
  ['listeners.https.ssl.engine.factory.class', 'com.example.Factory'],
  ['producer.security.providers', 'com.example.Creator'],
])('rejects %s=%s', (name, value) => {
  expect(() => parse({ [name]: value })).toThrow(name)
})

it('warns about unsupported and unknown settings', () => {
  const { warnings } = parse({
    'metric.reporters': 'com.example.Reporter',
    'consumer.receive.buffer.bytes': '1',
    'send.buffer.bytes': '131072',
    'listeners.https.ssl.client.auht': 'none',
  })
  expect(warnings).toEqual([
    expect.stringMatching(/^metric.reporters is not supported/),
    expect.stringMatching(/^consumer.receive.buffer.bytes is not supported/),
    'unknown worker setting "listeners.https.ssl.client.auht" (did you mean "ssl.client.auth"?)',
  ])
})

it('rejects an unresolved reference in a security setting', async () => {
  const worker = { 'listeners.https.ssl.key.password': '${vault:key}' }
  await expect(resolveWorkerProperties(worker, new Plugins([]))).rejects.toThrow(
    'listeners.https.ssl.key.password has an unresolved',
  )
})
