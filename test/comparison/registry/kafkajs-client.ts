// @kafkajs/confluent-schema-registry
import { exactLongs, loadClient } from './npm-clients.ts'
import { CREATED_MS, SCHEMAS } from './orders.ts'
import { AVSC_ORDER, JSON_ORDER, PROTOBUF_ORDER, type SerdeClient } from './serde-client.ts'

interface Registry {
  register(schema: object, options: object): Promise<{ id: number }>
  encode(id: number, value: unknown): Promise<Buffer>
  decode(bytes: Buffer): Promise<{ toJSON(): object }>
  getSchema(id: number): Promise<{ name: string; message: { fromObject(value: object): object } }>
  getRegistryId(subject: string, version: number): Promise<number>
  getRegistryIdBySchema(subject: string, schema: object): Promise<number>
  getLatestSchemaId(subject: string): Promise<number>
  readonly api: {
    readonly Subject: Record<string, (params?: object) => Promise<{ data(): unknown }>>
  }
}

/** The client has no built-in files, so an application registers them like its own. */
const BUILTIN_FILES = {
  'confluent/type/decimal.proto': `syntax = "proto3"; package confluent.type;
    message Decimal { bytes value = 1; uint32 precision = 2; int32 scale = 3; }`,
  'google/protobuf/timestamp.proto': `syntax = "proto3"; package google.protobuf;
    message Timestamp { int64 seconds = 1; int32 nanos = 2; }`,
}

export const kafkajsClient: SerdeClient = {
  orders: {
    Avro: AVSC_ORDER,
    JsonSchema: JSON_ORDER,
    Protobuf: {
      ...PROTOBUF_ORDER,
      created: { seconds: String(Math.floor(CREATED_MS / 1000)), nanos: (CREATED_MS % 1000) * 1e6 },
    },
  },

  async serializer(url, format, topic) {
    const registry = connectKafkajs(url)
    const { schemaType: type, reference, address, order } = SCHEMAS[format]
    const imports = { [reference]: address, ...(format === 'Protobuf' && BUILTIN_FILES) }
    for (const [subject, schema] of Object.entries(imports)) {
      await registry.register({ type, schema }, { subject })
    }
    const references = Object.keys(imports).map((name) => ({ name, subject: name, version: 1 }))
    const subject = `${topic}-value`
    const { id } = await registry.register({ type, schema: order, references }, { subject })
    const { message } = await registry.getSchema(id)
    const value = this.orders[format]
    return () => registry.encode(id, format === 'Protobuf' ? message.fromObject(value) : value)
  },

  async deserialize(url, format, _topic, bytes) {
    const value = await connectKafkajs(url).decode(bytes)
    return format === 'Protobuf' ? value.toJSON() : value
  },
}

export function connectKafkajs(host: string): Registry {
  const { SchemaRegistry } = loadClient<{
    SchemaRegistry: new (connection: object, options: object) => Registry
  }>('@kafkajs/confluent-schema-registry')
  return new SchemaRegistry({ host }, { AVRO: exactLongs(), JSON: { strict: false } })
}
