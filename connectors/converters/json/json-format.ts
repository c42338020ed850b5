import { jsonToData } from '../../../connect/converters/index.ts'
import {
  parseDocument,
  payloadText,
  printDocument,
} from '../../../platform/registry/formats/json/index.ts'
import { rootOf } from '../../../platform/registry/formats/json/json-schema.ts'
import { parseExactJson } from '../../../src/base/exact-json.ts'
import { withDataErrors, type ConnectFormat } from '../connect-format.ts'
import { isJsonText } from './connect-names.ts'
import { fromConnectSchema } from './from-connect-schema.ts'
import type { JsonSettings } from './json-settings.ts'
import { SchemaView } from './schema-view.ts'
import { ConnectSchemaBuilder } from './to-connect-schema.ts'
import { ValueReader } from './value-reader.ts'
import { compileWriter } from './value-writer.ts'

/** The mapping of Confluent's JsonSchemaConverter. See docs/reference/schema-registry.md. */
export function createJsonFormat(settings: JsonSettings): ConnectFormat {
  const validates = settings['json.fail.invalid.schema']
  return withDataErrors({
    schemaText: (schema) =>
      schema === null ? '{}' : printDocument(fromConnectSchema(schema, settings)),
    writer(schema, target) {
      const write = compileWriter(schema, settings, SchemaView.of([rootOf(target)]))
      return (value, prefix) => {
        const text = write(value)
        return Buffer.concat([prefix, validates ? target.encodeJson(text) : Buffer.from(text)])
      }
    },
    reader(source, version) {
      const values = new ValueReader(settings)
      const schema = new ConnectSchemaBuilder(settings, values).build(rootOf(source), version)
      return (bytes, offset) => {
        const text = payloadText(bytes.subarray(offset))
        if (validates) source.encodeJson(text)
        const json = parseDocument(text)
        if (!isJsonText(schema)) return { schema, value: values.read(schema, json, '') }
        return jsonToData(null, parseExactJson(printDocument(json), true), false)
      }
    },
  })
}
