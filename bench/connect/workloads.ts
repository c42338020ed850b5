import type { Decimal, Value } from '../../connect/plugin-api.ts'
import type { Properties } from '../../fixture/launch/process/properties.ts'
import { bytesOfInteger } from '../../src/base/numbers.ts'
import { describe, fieldsOf, order } from './connectors.ts'

export const APICURIO_CONVERTER = 'io.apicurio.registry.utils.converter.AvroConverter'
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const TIME_FORMAT = "yyyy-MM-dd'T'HH:mm:ss.SSSX"

export interface Workload {
  readonly id: string
  readonly name: string
  /** The fraction of `--records` that a run copies. */
  readonly share: number
  /** Names the Java worker's converter, if it is not part of Apache Kafka. */
  readonly javaConverter?: string
  converter(isJava: boolean, registryUrl: string): Properties
  readonly source: Properties
  readonly sink: Properties
  /** The key and value that the sink must receive for an order. */
  expected(id: number, topic: string): string
}

const UNCHANGED = {
  source: {},
  sink: {},
  expected: (id: number) => `order-${id} ${describe(order(id))}`,
}

export const WORKLOADS: readonly Workload[] = [
  {
    ...UNCHANGED,
    id: 'json',
    name: 'JSON with schemas',
    share: 0.5,
    converter: () => ({ 'value.converter': JSON_CONVERTER }),
  },
  {
    ...UNCHANGED,
    id: 'avro',
    name: 'Avro',
    share: 1,
    javaConverter: "Apicurio's AvroConverter",
    converter: (isJava, url) => (isJava ? apicurioConverter(url) : confluentConverter(url)),
  },
  {
    id: 'transforms',
    name: 'transforms',
    share: 0.5,
    converter: () => ({
      'value.converter': JSON_CONVERTER,
      'value.converter.schemas.enable': 'false',
    }),
    source: transforms({
      ValueToKey: { fields: 'id' },
      ExtractField$Key: { field: 'id' },
      MaskField$Value: { fields: 'email', replacement: 'hidden' },
      InsertField$Value: { 'static.field': 'origin', 'static.value': 'shop' },
      TimestampConverter$Value: { field: 'created', 'target.type': 'string', format: TIME_FORMAT },
    }),
    sink: transforms({
      ReplaceField$Value: { exclude: 'note', renames: 'customer:buyer' },
      Cast$Value: { spec: 'quantity:int32,paid:int8' },
      TimestampConverter$Value: {
        field: 'created',
        'target.type': 'Timestamp',
        format: TIME_FORMAT,
      },
      InsertField$Value: { 'topic.field': 'topic' },
      RegexRouter: { regex: '(.*)', replacement: 'copy-$1' },
    }),
    expected: (id, topic) => `${id} ${describe(transformedOrder(id, topic))}`,
  },
]

function confluentConverter(url: string): Properties {
  return {
    'value.converter': 'io.confluent.connect.avro.AvroConverter',
    'value.converter.schema.registry.url': url,
    'value.converter.auto.register.schemas': 'false',
    'value.converter.use.latest.version': 'true',
  }
}

function apicurioConverter(url: string): Properties {
  return {
    'value.converter': APICURIO_CONVERTER,
    'value.converter.apicurio.registry.url': url,
    'value.converter.apicurio.registry.find-latest': 'true',
    'value.converter.apicurio.registry.check-period-ms': '3600000',
    'value.converter.apicurio.registry.as-confluent': 'true',
    'value.converter.apicurio.registry.headers.enabled': 'false',
  }
}

function transforms(settingsByClass: Readonly<Record<string, Properties>>): Properties {
  const chain = Object.entries(settingsByClass)
  const properties: Record<string, string> = { transforms: chain.map((_, at) => `t${at}`).join() }
  for (const [at, [name, settings]] of chain.entries()) {
    const all = { ...settings, type: `org.apache.kafka.connect.transforms.${name}` }
    for (const [key, value] of Object.entries(all)) properties[`transforms.t${at}.${key}`] = value
  }
  return properties
}

function transformedOrder(id: number, topic: string): Value {
  const fields = fieldsOf(order(id))
  fields.set('email', 'hidden').set('origin', 'shop').set('topic', topic)
  fields.set('buyer', fields.get('customer')!).set('paid', Number(fields.get('paid')))
  fields.set('total', bytesOfInteger((fields.get('total') as Decimal).unscaled).toString('base64'))
  fields.delete('customer')
  fields.delete('note')
  return fields
}
