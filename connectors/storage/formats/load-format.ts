import type { FileFormat, RecordEncoder } from './file-format.ts'
import type { FormatOptions } from './format-settings.ts'

export type LoadFormat = (options: FormatOptions) => Promise<FileFormat>

/** Unlike `loadFormat`, this needs no optional package. */
export async function loadEncoder(options: FormatOptions): Promise<RecordEncoder> {
  if (options.name !== 'parquet') return await loadFormat(options)
  return (await import('./parquet-file.ts')).createParquetEncoder(options)
}

/** Imports only the selected format. Rejects with the install command if Parquet's is missing. */
export async function loadFormat(options: FormatOptions): Promise<FileFormat> {
  switch (options.name) {
    case 'avro':
      return (await import('./avro-file.ts')).createAvroFileFormat(options)
    case 'parquet':
      return (await import('./parquet-file.ts')).loadParquetFormat(options)
    case 'json':
      return (await import('./json-lines.ts')).createJsonFormat(options)
    case 'bytes':
      return (await import('./delimited-file.ts')).createBytesFormat(options)
    case 'string':
      return (await import('./delimited-file.ts')).createStringFormat()
  }
}
