import { defineConfig } from '../../../connect/api/defined-config.ts'
import type { Schema } from '../../../connect/api/data/schema.ts'
import type { Value } from '../../../connect/api/data/value.ts'
import type { Properties } from '../../../connect/api/plugin-types.ts'
import type { FileFormat } from '../../../connectors/storage/formats/file-format.ts'
import {
  HDFS_FORMAT_SETTINGS,
  hdfsFormatOptions,
  S3_FORMAT_SETTINGS,
  s3FormatOptions,
} from '../../../connectors/storage/formats/format-settings.ts'
import { loadFormat } from '../../../connectors/storage/formats/load-format.ts'

/** `name` is the class name without `Format`, such as `ByteArray`. */
export function s3Format(name: string, settings: Properties = {}): Promise<FileFormat> {
  const className = `io.confluent.connect.s3.format.${name.toLowerCase()}.${name}Format`
  const properties = { 'format.class': className, ...settings }
  return loadFormat(s3FormatOptions(defineConfig(S3_FORMAT_SETTINGS).read(properties), properties))
}

export function hdfsFormat(name: string): Promise<FileFormat> {
  const className = `io.confluent.connect.hdfs.${name.toLowerCase()}.${name}Format`
  const values = defineConfig(HDFS_FORMAT_SETTINGS).read({ 'format.class': className })
  return loadFormat(hdfsFormatOptions(values))
}

export function writeFile(
  format: FileFormat,
  schema: Schema | null,
  values: readonly Value[],
): { readonly name: string; readonly bytes: Buffer; readonly chunks: number } {
  const chunks: Buffer[] = []
  const writer = format.createWriter((chunk) => chunks.push(chunk))
  for (const value of values) writer.write(format.encode(schema, value))
  writer.finish()
  return { name: `file${format.extension}`, bytes: Buffer.concat(chunks), chunks: chunks.length }
}
