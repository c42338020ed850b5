// HTTPS listeners accept the common keystore formats.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import type { Properties } from '../../../../connect/api/plugin-types.ts'
import { parseStandaloneConfig } from '../../../../connect/config/worker-config.ts'
import { RestServer } from '../../../../connect/rest/index.ts'
import { serverTls } from '../../../../src/real/tls-settings.ts'
import { createWorkerLogger } from '../../../../connect/common/worker-event.ts'
import { scriptedHerder } from '../../../support/connect/scripted-herder.ts'
import { TEST_CERTIFICATE, TEST_KEY, TEST_STORE } from '../../../support/ports/test-certificate.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-tls-'))
afterAll(() => rmSync(directory, { recursive: true }))

function file(name: string, content: string | Buffer): string {
  const path = join(directory, name)
  writeFileSync(path, content)
  return path
}

/** Starts a REST server with these settings and returns its response to an HTTPS request. */
async function fetchOver(properties: Properties): Promise<string> {
  const server = new RestServer()
  const worker = parseStandaloneConfig(
    {
      'bootstrap.servers': 'localhost:9092',
      'key.converter': 'String',
      'value.converter': 'String',
      'offset.storage.file.filename': 'f',
      listeners: 'https://127.0.0.1:0',
      ...properties,
    },
    createWorkerLogger(() => undefined, null),
  )
  const { advertisedUrl } = await server.listen(worker)
  server.serve(scriptedHerder({ connectors: () => ['c'] }))
  try {
    return await new Promise((resolve, reject) => {
      const sent = request(
        `${advertisedUrl}connectors`,
        { ca: TEST_CERTIFICATE, agent: false },
        (response) => {
          let text = ''
          response.on('data', (part: Buffer) => (text += part.toString()))
          response.once('end', () => resolve(text))
        },
      )
      sent.once('error', reject)
      sent.end()
    })
  } finally {
    await server.close()
  }
}

describe('an https listener', () => {
  it('takes PEM in its settings, in a file, and PKCS12', async () => {
    const inline = {
      'listeners.https.ssl.keystore.key': TEST_KEY,
      'listeners.https.ssl.keystore.certificate.chain': TEST_CERTIFICATE,
    }
    const pem = { 'ssl.keystore.location': file('all.pem', `${TEST_KEY}${TEST_CERTIFICATE}`) }
    const store = {
      'ssl.keystore.location': file('store.p12', Buffer.from(TEST_STORE, 'base64')),
      'ssl.keystore.password': 'secret',
    }
    for (const properties of [inline, pem, store]) {
      expect(await fetchOver(properties)).toBe('["c"]')
    }
  })

  it('explains how to fix an unusable key store', () => {
    const jks = file('old.jks', Buffer.from('feedfeed00000002', 'hex'))
    const tls = (properties: Properties) => () => serverTls(properties, 'listeners.https.')
    expect(tls({})).toThrow('a TLS listener requires a private key')
    expect(tls({ 'ssl.keystore.location': jks })).toThrow('old.jks cannot be read')
    expect(tls({ 'ssl.keystore.location': '/no/such/file' })).toThrow('ssl.keystore.location')
  })
})
