// @confluentinc/schemaregistry
import type { Format } from '../../support/fixture/converter-pipeline.ts'
import { exactLongs, loadClient } from './npm-clients.ts'
import { orderDescriptors, SCHEMAS } from './orders.ts'
import { AVSC_ORDER, JSON_ORDER, PROTOBUF_ORDER, type SerdeClient } from './serde-client.ts'

type Client = Record<string, (...args: unknown[]) => Promise<unknown>>
type Serde = new (
  client: Client,
  serdeType: string,
  config: object,
) => {
  serialize(topic: string, value: unknown): Promise<Buffer>
  deserialize(topic: string, bytes: Buffer): Promise<{ $typeName: string }>
  /** The Protobuf files that a deserializer has fetched. */
  readonly fileRegistry: FileRegistry
}

interface FileRegistry {
  getMessage(name: string): object
}

interface Confluent extends Record<
  `${'Avro' | 'Json' | 'Protobuf'}${'Serializer' | 'Deserializer'}`,
  Serde
> {
  readonly SchemaRegistryClient: { newClient(config: object): Client }
  readonly file_confluent_types_decimal: { readonly proto: object }
}

interface Protobuf {
  readonly fromJson: (descriptor: object, json: object) => object
  readonly toJson: (descriptor: object, message: object) => object
  readonly createFileRegistry: (files: object) => FileRegistry
}

interface WellKnownTypes {
  readonly FileDescriptorSetSchema: object
  readonly FileDescriptorProtoSchema: object
  readonly file_google_protobuf_timestamp: { readonly proto: object }
}

const CLASSES = { Avro: 'Avro', JsonSchema: 'Json', Protobuf: 'Protobuf' } as const
const { total: _, ...WITHOUT_TOTAL } = PROTOBUF_ORDER

const library = () => loadClient<Confluent>('@confluentinc/schemaregistry')
const protobuf = () => loadClient<Protobuf>('@bufbuild/protobuf')

export const confluentClient: SerdeClient = {
  // The client cannot read a Protobuf decimal; see the test of that limit.
  orders: { Avro: AVSC_ORDER, JsonSchema: JSON_ORDER, Protobuf: WITHOUT_TOTAL },

  async serializer(url, format, topic) {
    if (format === 'Protobuf') return protobufSerializer(connectConfluent(url), topic, false)
    const client = connectConfluent(url)
    const { schemaType, reference, address, order } = SCHEMAS[format]
    await client.register!(reference, { schemaType, schema: address })
    const references = [{ name: reference, subject: reference, version: 1 }]
    await client.register!(`${topic}-value`, { schemaType, schema: order, references })
    const config = { ...configOf(format), useLatestVersion: true }
    const serializer = new (library()[`${CLASSES[format]}Serializer`])(client, 'VALUE', config)
    return () => serializer.serialize(topic, this.orders[format])
  },

  deserialize: (url, format, topic, bytes) =>
    deserializeWith(connectConfluent(url), format, topic, bytes),
}

export async function deserializeWith(
  client: Client,
  format: Format,
  topic: string,
  bytes: Buffer,
) {
  const Deserializer = library()[`${CLASSES[format]}Deserializer`]
  const deserializer = new Deserializer(client, 'VALUE', configOf(format))
  const value = await deserializer.deserialize(topic, bytes)
  if (format !== 'Protobuf') return value
  return protobuf().toJson(deserializer.fileRegistry.getMessage(value.$typeName), value)
}

export function connectConfluent(url: string, config = {}): Client {
  return library().SchemaRegistryClient.newClient({ baseURLs: [url], ...config })
}

/** The serializer registers its files itself. A total uses the client's own decimal file. */
export function protobufSerializer(client: Client, topic: string, hasTotal: boolean) {
  const { fromJson, toJson, createFileRegistry } = protobuf()
  const known = loadClient<WellKnownTypes>('@bufbuild/protobuf/wkt')
  const builtins = [known.file_google_protobuf_timestamp, library().file_confluent_types_decimal]
  const file = [
    ...builtins.map(({ proto }) => toJson(known.FileDescriptorProtoSchema, proto)),
    ...orderDescriptors(hasTotal ? 'confluent/types/decimal.proto' : null),
  ]
  const registry = createFileRegistry(fromJson(known.FileDescriptorSetSchema, { file }))
  const config = { registry, autoRegisterSchemas: true }
  const serializer = new (library().ProtobufSerializer)(client, 'VALUE', config)
  const json = hasTotal ? PROTOBUF_ORDER : WITHOUT_TOTAL
  return () => serializer.serialize(topic, fromJson(registry.getMessage('shop.Order'), json))
}

function configOf(format: Format): object {
  return format === 'Avro' ? exactLongs() : { validate: true, strict: false }
}
