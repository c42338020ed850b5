import {
  BYTES_SCHEMA,
  INT32_SCHEMA,
  optionalSchema,
  Schema,
  STRING_SCHEMA,
  structSchema,
  type SchemaAndValue,
} from '../../../connect/api/index.ts'
import { valueJson, type JsonMode } from '../../databases/bson/extended-json.ts'
import type { RawValue } from '../../databases/bson/raw-bson.ts'
import { implementedClass } from '../shared-settings.ts'
import { parseAvroSchema } from './avro-schemas.ts'
import { toConnectValue } from './connect-values.ts'
import { SchemaInference } from './inferred-schemas.ts'
import { FORMATTER_PACKAGE, FORMATTERS, type MongoSourceValues } from './source-settings.ts'

/** Turns a document into a key or a value. Throws `DataError` if it does not fit the schema. */
export type OutputFormat = (document: RawValue) => SchemaAndValue

const JSON_MODES: Readonly<Record<(typeof FORMATTERS)[number], JsonMode>> = {
  DefaultJson: 'strict',
  ExtendedJson: 'extended',
  SimplifiedJson: 'simplified',
}

const TEXT = optionalSchema('STRING')
const TRUNCATED_ARRAY = structSchema(
  { field: STRING_SCHEMA, newSize: INT32_SCHEMA },
  { name: 'truncatedArray' },
)
const DEFAULT_SCHEMAS = {
  key: structSchema({ _id: STRING_SCHEMA }, { name: 'keySchema' }),
  value: structSchema(
    {
      _id: STRING_SCHEMA,
      operationType: TEXT,
      fullDocumentBeforeChange: TEXT,
      fullDocument: TEXT,
      ns: optionalStruct('ns', { db: STRING_SCHEMA, coll: TEXT }),
      to: optionalStruct('to', { db: STRING_SCHEMA, coll: TEXT }),
      documentKey: TEXT,
      updateDescription: optionalStruct('updateDescription', {
        updatedFields: TEXT,
        removedFields: new Schema('ARRAY', { optional: true, valueSchema: STRING_SCHEMA }),
        truncatedArrays: new Schema('ARRAY', { optional: true, valueSchema: TRUNCATED_ARRAY }),
        disambiguatedPaths: TEXT,
      }),
      clusterTime: TEXT,
      txnNumber: optionalSchema('INT64'),
      lsid: optionalStruct('lsid', { id: STRING_SCHEMA, uid: STRING_SCHEMA }),
    },
    { name: 'ChangeStream' },
  ),
}

export function outputFormatOf(values: MongoSourceValues, part: 'key' | 'value'): OutputFormat {
  const formatter = implementedClass(values['output.json.formatter'], FORMATTER_PACKAGE, FORMATTERS)
  const mode = JSON_MODES[formatter]
  const format = values[`output.format.${part}`].toLowerCase()
  if (format === 'json')
    return (document) => ({ schema: STRING_SCHEMA, value: valueJson(document, mode) })
  if (format === 'bson') return ({ bytes }) => ({ schema: BYTES_SCHEMA, value: bytes })
  const text = values[`output.schema.${part}`]
  const fixed = text === '' ? DEFAULT_SCHEMAS[part] : parseAvroSchema(text)
  const inference =
    part === 'value' && values['output.schema.infer.value'] ? new SchemaInference() : null
  return (document) => {
    const schema = inference?.schemaOf(document) ?? fixed
    return { schema, value: toConnectValue(schema, document, mode) }
  }
}

function optionalStruct(name: string, fields: Readonly<Record<string, Schema>>): Schema {
  return structSchema(fields, { name, optional: true })
}
