// Serves one Avro schema through Confluent's API and Apicurio's. Converters fetch it only once.
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { HOST } from '../../fixture/launch/process/properties.ts'

const DECIMAL = {
  type: 'bytes',
  logicalType: 'decimal',
  scale: 2,
  precision: 64,
  'connect.name': 'org.apache.kafka.connect.data.Decimal',
  'connect.version': 1,
  'connect.parameters': { scale: '2' },
}
const TIMESTAMP = {
  type: 'long',
  logicalType: 'timestamp-millis',
  'connect.name': 'org.apache.kafka.connect.data.Timestamp',
  'connect.version': 1,
}
const SCHEMA = JSON.stringify({
  type: 'record',
  name: 'Order',
  fields: [
    { name: 'id', type: 'long' },
    { name: 'customer', type: 'string' },
    { name: 'email', type: ['null', 'string'], default: null },
    { name: 'quantity', type: 'int' },
    { name: 'weight', type: 'double' },
    { name: 'paid', type: 'boolean' },
    { name: 'total', type: DECIMAL },
    { name: 'created', type: TIMESTAMP },
    { name: 'note', type: ['null', 'string'], default: null },
    { name: 'tags', type: { type: 'array', items: 'string' } },
  ],
  'connect.name': 'Order',
})

export async function startRegistryStub(): Promise<{ readonly url: string } & Disposable> {
  const server = createServer(({ url = '' }, response) => {
    response.setHeader('content-type', 'application/json')
    response.end(responseTo(url))
  })
  await once(server.listen(0, HOST), 'listening')
  const { port } = server.address() as AddressInfo
  return { url: `http://${HOST}:${port}`, [Symbol.dispose]: () => void server.close() }
}

function responseTo(path: string): string {
  if (/^\/(subjects|schemas)\//.test(path)) {
    return JSON.stringify({ subject: 'orders-value', id: 1, version: 1, schema: SCHEMA })
  }

  const [, artifact] = /\/artifacts\/([^/]+)\/meta/.exec(path) ?? []
  if (artifact !== undefined) {
    return JSON.stringify({ id: artifact, globalId: 1, contentId: 1, version: '1', type: 'AVRO' })
  }
  return path.includes('/references') ? '[]' : SCHEMA
}
