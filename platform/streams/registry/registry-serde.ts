import { observeLoss } from '../../../src/base/data-loss.ts'
import { warnOfLoss } from '../../../src/real/loss-warning.ts'
import type { SelectedSchema } from '../../registry/client/schema-selection.ts'
import { PREFIX_BYTES, readSchemaId } from '../../registry/client/wire-format.ts'
import { ConfigError } from '../../../src/base/errors.ts'
import type { Serde } from '../api/serde.ts'
import { settingsOf, type RegistrySerdeOptions } from './registry-serde-options.ts'
import { SchemaCache } from './schema-cache.ts'

/**
 * A serde for Avro, JSON Schema or Protobuf in Confluent's wire format. It writes with one schema,
 * and reads each record with the schema that wrote it. Throws `ConfigError` for a bad option.
 */
export function registrySerde<T = unknown>(options: RegistrySerdeOptions<T>): Serde<T> {
  const settings = settingsOf(options)
  const schemas = new SchemaCache(settings)
  const { parse = (value) => value as T } = options
  const encodeOptions = { message: options.message }
  const subjects = new Map<string, string>()
  const writers = new Map<string, SelectedSchema>()
  return {
    async prepare({ topic, isKey, isWriter }) {
      const subject = settings.subjectOf(topic, isKey)
      const other = subjects.get(topic) ?? subject
      // `serialize` does not know whether it writes a key, so both must have the same schema.
      if (isWriter && other !== subject && settings.definition === null) {
        throw new ConfigError(
          `One registrySerde() cannot write both subjects "${other}" and "${subject}"; create one for keys and one for values`,
        )
      }
      subjects.set(topic, subject)
      if (isWriter) {
        const writer = await schemas.writerSchema(subject)
        schemas.add(readSchemaId(writer.prefix), writer.parsed)
        writers.set(topic, writer)
      }
      await schemas.preload(subject)
    },

    serialize(value, topic) {
      const writer = writers.get(topic)
      if (writer === undefined) {
        throw new ConfigError(
          `registrySerde() is not prepared to write to topic ${topic}. In a test, await ` +
            'driver.prepareSerdes() after creating the input and output topics; ' +
            'for a topic that the topology does not name, await ' +
            `serde.prepare({ topic: '${topic}', isKey, isWriter: true })`,
        )
      }
      const payload = observeLoss(() => writer.parsed.encode(value, encodeOptions), warn)
      return Buffer.concat([writer.prefix, payload])
    },

    deserialize(bytes, topic) {
      const schema = schemas.get(readSchemaId(bytes), subjects.get(topic))
      return parse(observeLoss(() => schema.decode(bytes.subarray(PREFIX_BYTES)), warn))
    },
  }
}

function warn(loss: string): void {
  warnOfLoss(`registrySerde() changed a record: ${loss}`)
}
