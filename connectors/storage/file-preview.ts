// The part of a preview that the S3 and HDFS sinks share.
import type {
  PreviewContext,
  PreviewWrite,
  Properties,
  SinkRecord,
} from '../../connect/api/index.ts'
import { present } from '../../src/base/assert.ts'
import { PreviewBadRecords } from '../common/bad-records.ts'
import { BatchBuilder } from './batch-builder.ts'
import type { FileLayout } from './file-layout.ts'
import { loadEncoder, type LoadFormat } from './formats/load-format.ts'
import { extractorKind, PARTITIONER_SETTINGS } from './partitioners/partitioner-settings.ts'
import { projectsRecords } from './storage-settings.ts'
import type { FileNames, FinishedFile } from './store.ts'

const SHARED_SETTINGS = new Set([
  ...Object.keys(PARTITIONER_SETTINGS),
  'topics.dir',
  'schema.compatibility',
  'filename.offset.zero.pad.width',
])
/** The years 2001 to 2286 in seconds since the epoch. */
const MIN_PLAUSIBLE_SECONDS = 1e9
const MAX_PLAUSIBLE_SECONDS = 1e10
const WRONG_UNITS = { seconds: 1, microseconds: 1e6 }

export interface PreviewedFile {
  readonly file: FinishedFile
  readonly extension: string
  readonly content: PreviewWrite
}

/** Returns the files of a batch that has only this record. */
export type FilePreview = (record: SinkRecord, names: FileNames) => readonly PreviewedFile[]

/** Keeps the shared settings that affect a single record, and `names`. Others may be placeholders. */
export function pickRecordSettings(properties: Properties, names: readonly string[]): Properties {
  const entries = Object.entries(properties).filter(
    ([name]) => SHARED_SETTINGS.has(name) || names.includes(name),
  )
  return { ...Object.fromEntries(entries), 'flush.size': '1' }
}

export async function createFilePreview(
  properties: Properties,
  context: PreviewContext,
  createLayout: (loadFormat: LoadFormat) => Promise<FileLayout>,
): Promise<FilePreview> {
  const written: PreviewWrite[] = []
  const layout = await createLayout(async (options) => {
    const encoder = await loadEncoder(options)
    const write = (record: unknown): void => void written.push(encoder.describe(record))
    return { ...encoder, createWriter: () => ({ write, finish: () => {} }) }
  })
  const badRecords = new PreviewBadRecords(properties, context, layout.javaSink)

  return (record, names) => {
    const builder = new BatchBuilder(layout, names, badRecords)
    builder.add(record, record.timestampMs ?? 0)
    const contents = written.splice(0)

    if (record.value !== null) {
      if (layout.format.extension === '.avro') checkAvroSchema(record, context)
      checkSchemaVersion(record, layout, context)
      checkTimeUnit(record, layout, context)
    }

    return builder.seal().files.flatMap((file) =>
      file.contents.map(({ extension }, index) => ({
        file,
        extension,
        content: present(contents[index], 'the content of the file'),
      })),
    )
  }
}

function checkAvroSchema({ valueSchema }: SinkRecord, context: PreviewContext): void {
  if (valueSchema !== null) return

  context.report(
    'doubtful',
    'format.class',
    'The value has no schema, so AvroFormat writes a generic Anything record instead of its fields, and older Java versions of the sink fail. Use JsonFormat, or a converter that provides schemas.',
  )
}

function checkSchemaVersion(
  record: SinkRecord,
  { values }: FileLayout,
  context: PreviewContext,
): void {
  if (!projectsRecords(values) || record.valueSchema?.version !== null) return

  context.report(
    'doubtful',
    'schema.compatibility',
    `schema.compatibility=${values['schema.compatibility']} needs schema versions, and the value's schema has none, so the sink rejects records when the schema changes. Use NONE, or a converter with a schema registry.`,
  )
}

function checkTimeUnit(
  record: SinkRecord,
  { values, partitioner }: FileLayout,
  context: PreviewContext,
): void {
  if (partitioner.extractTimestamp === null || extractorKind(values) !== 'RecordField') return

  const time = partitioner.extractTimestamp(record, 0)
  for (const [unit, perSecond] of Object.entries(WRONG_UNITS)) {
    const seconds = time / perSecond
    if (seconds < MIN_PLAUSIBLE_SECONDS || seconds >= MAX_PLAUSIBLE_SECONDS) continue
    context.report(
      'doubtful',
      'timestamp.field',
      `The timestamp field "${values['timestamp.field']}" seems to have ${unit}. The sink reads milliseconds, so the record is partitioned in the year ${new Date(time).getUTCFullYear()}. Convert the field with TimestampConverter.`,
    )
  }
}
