// Confluent's wire format: a zero byte, the schema's ID in four bytes, and the Avro data.
import avro from 'avsc'

const HEADER_BYTES = 5

export class InvalidRecordError extends Error {}

/** Registers the schema, and returns a function that encodes values with it. */
export async function createEncoder(registryUrl, subject, schema) {
  const response = await fetch(`${registryUrl}/subjects/${subject}/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/vnd.schemaregistry.v1+json' },
    body: JSON.stringify({ schema: JSON.stringify(schema) }),
  })
  if (!response.ok) throw new Error(`The registry rejected ${subject}: ${await response.text()}`)

  const header = Buffer.alloc(HEADER_BYTES)
  header.writeInt32BE((await response.json()).id, 1)
  const type = avro.Type.forSchema(schema)
  return (value) => Buffer.concat([header, type.toBuffer(value)])
}

/** Returns a function that decodes any compatible version as `schema`. */
export function createDecoder(registryUrl, schema) {
  const type = avro.Type.forSchema(schema)
  const writerTypes = new Map()

  return async (bytes) => {
    if (!bytes || bytes.length < HEADER_BYTES || bytes[0] !== 0) {
      throw new InvalidRecordError('not Avro')
    }

    const id = bytes.readInt32BE(1)
    if (!writerTypes.has(id)) writerTypes.set(id, await fetchType(registryUrl, id))
    try {
      return type.fromBuffer(bytes.subarray(HEADER_BYTES), type.createResolver(writerTypes.get(id)))
    } catch (cause) {
      throw new InvalidRecordError('schema mismatch', { cause })
    }
  }
}

async function fetchType(registryUrl, id) {
  const response = await fetch(`${registryUrl}/schemas/ids/${id}`)
  if (response.status === 404) throw new InvalidRecordError('unknown schema')
  if (!response.ok) throw new Error(`The registry responded with ${response.status}`)
  return avro.Type.forSchema(JSON.parse((await response.json()).schema))
}
