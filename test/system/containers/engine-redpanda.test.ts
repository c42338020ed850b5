// The ways in which a Redpanda container differs from a Kafka broker.
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { get, type RequestOptions } from 'node:https'
import { expect, it } from 'vitest'
import { generateCertificates } from '../../../fixture/security/certificates.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { ask } from '../../support/client/raw-client.ts'
import { hostConfig, startDocker } from '../../support/compose/docker-client.ts'

const IMAGE = 'redpandadata/redpanda:v24.1.1'

it('returns a topic from the Metadata request that creates it', async () => {
  const { run, portOf } = await startDocker()
  await run('panda', IMAGE, {}, { Cmd: ['redpanda', 'start'], ...hostConfig('', [9092]) })
  const broker = { host: '127.0.0.1', port: await portOf('panda', 9092) }

  expect(await ask(broker, metadataApi, 1, { topics: [{ name: 't' }] })).toMatchObject({
    topics: [{ errorCode: 0, partitions: [{ errorCode: 0 }] }],
  })
})

it('serves the registry, the admin API and the HTTP Proxy with their TLS settings', async () => {
  const { call, upload, portOf } = await startDocker()
  const { ca, broker, clients } = await generateCertificates([], ['ada'])
  const tls = { enabled: true, cert_file: '/tls/cert.pem', key_file: '/tls/key.pem' }
  const mutual = { ...tls, require_client_auth: true, truststore_file: '/tls/ca.pem' }
  const config = {
    redpanda: { admin: { port: 9644 }, admin_api_tls: [mutual] },
    schema_registry: { schema_registry_api_tls: [mutual] },
    pandaproxy: {
      pandaproxy_api: [{ name: 'main', port: 8082 }],
      pandaproxy_api_tls: [{ name: 'main', ...tls }],
    },
  }

  const fields = { Cmd: ['redpanda', 'start'], ...hostConfig('', [8081, 8082, 9644]) }
  await call('POST /containers/create?name=panda', { Image: IMAGE, ...fields })
  await upload('panda', {
    'etc/redpanda/redpanda.yaml': JSON.stringify(config),
    'tls/cert.pem': broker.cert,
    'tls/key.pem': broker.key,
    'tls/ca.pem': ca,
  })
  await call('POST /containers/panda/start')

  async function statusOf(port: number, path: string, keys: RequestOptions = {}) {
    const url = `https://127.0.0.1:${await portOf('panda', port)}${path}`
    const sent = get(url, { ca, agent: false, ...keys })
    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    return response.resume().statusCode
  }

  expect(await statusOf(8082, '/topics')).toBe(200)
  expect(await statusOf(9644, '/v1/status/ready', clients.get('ada'))).toBe(200)
  expect(await statusOf(8081, '/subjects', clients.get('ada'))).toBe(200)
  await expect(statusOf(9644, '/v1/status/ready')).rejects.toThrow(/certificate|hang up|RESET/)
  await expect(statusOf(8081, '/subjects')).rejects.toThrow(/certificate|hang up|RESET/)
})
