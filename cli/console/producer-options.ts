import type { Properties } from '../../src/client/index.ts'
import type { ToolIo } from '../kafka-tool.ts'
import { flag, option, type OptionSpec, type ParsedOptions } from '../options/option-parser.ts'
import { requireOptions } from '../options/option-rules.ts'
import { ToolError } from '../tool-errors.ts'
import {
  checkBootstrap,
  parseEntries,
  settingsOfFile,
  withoutJavaOnly,
  withDeprecatedName,
} from './client-settings.ts'
import { lineFormat, type LineFormat } from './line-reader.ts'
import { schemaClassesHelp, schemaOptionsOf, type SchemaOptions } from './schema-options.ts'

const LINE_READER = 'org.apache.kafka.tools.LineMessageReader'
const CLIENT_ID = 'console-producer'

/** Options that map to producer configs: option, config, default, type and help text. */
const SETTINGS = [
  ['timeout', 'linger.ms', '1000', 'Long', 'Time to wait for a batch to fill, in ms.'],
  ['request-required-acks', 'acks', '-1', 'String', 'The acks config: 0, 1 or all.'],
  ['request-timeout-ms', 'request.timeout.ms', '1500', 'Integer', 'Time to wait for a response.'],
  ['message-send-max-retries', 'retries', '3', 'Integer', 'Maximum number of retries.'],
  ['retry-backoff-ms', 'retry.backoff.ms', '100', 'Long', 'Delay between retries.'],
  ['socket-buffer-size', 'send.buffer.bytes', '102400', 'Integer', 'TCP send buffer size.'],
  ['max-memory-bytes', 'buffer.memory', '33554432', 'Long', 'Memory for unsent records.'],
  ['batch-size', 'batch.size', '16384', 'Integer', 'Maximum batch size in bytes.'],
  ['max-partition-memory-bytes', 'batch.size', '16384', 'Integer', 'DEPRECATED: use --batch-size.'],
  ['metadata-expiry-ms', 'metadata.max.age.ms', '300000', 'Long', 'Metadata refresh interval.'],
  ['max-block-ms', 'max.block.ms', '60000', 'Long', 'Maximum wait for metadata or buffer space.'],
] as const

const READER_PROPERTIES =
  'A reader property as key=value; may be repeated. The defaults are:\n' +
  ' parse.key=false\n parse.headers=false\n ignore.error=false\n key.separator=\\t\n headers.delimiter=\\t\n' +
  ' headers.separator=,\n headers.key.separator=:\n' +
  ' null.marker=   fields (key, value, header value) equal to it are null\n' +
  'With headers and keys, a line is "h1:v1,h2:v2...\\tkey\\tvalue".\n' +
  'To encode JSON lines with a registered schema, by default the latest of the subject:\n' +
  ' schema.registry.url=<url>\n value.schema=<schema>\n value.schema.file=<file>\n value.schema.id=<id>'

export const PRODUCER_OPTIONS: readonly OptionSpec[] = [
  option('topic', 'REQUIRED: the topic to produce to.', 'topic'),
  option('bootstrap-server', 'REQUIRED: host:port of one or more brokers.', 'server to connect to'),
  flag('sync', 'Wait for each record to be acknowledged before sending the next.'),
  option(
    'compression-codec',
    'One of none, gzip, snappy, lz4 or zstd; gzip if the value is omitted.',
    'compression-codec',
    { kind: 'optional' },
  ),
  option(
    'line-reader',
    `Reader class: the default, or:${schemaClassesHelp('Reader')}`,
    'reader_class',
    {
      defaultValue: LINE_READER,
    },
  ),
  option('reader-property', READER_PROPERTIES, 'prop'),
  option('property', 'DEPRECATED: use --reader-property.', 'prop'),
  option('reader-config', 'A properties file for the line reader.', 'config file'),
  option('command-property', 'A producer config as key=value.', 'producer_prop'),
  option('producer-property', 'DEPRECATED: use --command-property.', 'producer_prop'),
  option('command-config', 'A properties file for the producer.', 'config file'),
  option('producer.config', 'DEPRECATED: use --command-config.', 'config file'),
  ...SETTINGS.map(([name, , defaultValue, type, text]) =>
    option(name, text, name.replaceAll('-', ' '), { type, defaultValue }),
  ),
]

export interface ProducerPlan {
  readonly topic: string
  readonly isSync: boolean
  readonly format: LineFormat
  /** Null unless keys and values are encoded with registered schemas. */
  readonly schemas: SchemaOptions | null
  readonly bootstrapServers: string
  readonly properties: Properties
}

export function producerPlan(options: ParsedOptions, io: ToolIo): ProducerPlan {
  requireOptions(options, ['topic'])
  const bootstrapServers = checkBootstrap(options.value('bootstrap-server'))
  const old = (old: string, now: string): readonly string[] =>
    withDeprecatedName(options, { old, now }, deprecated, io)
  const readerEntries = old('property', 'reader-property')
  const producerEntries = old('producer-property', 'command-property')
  const producerFile = old('producer.config', 'command-config')
  if (options.has('max-partition-memory-bytes')) {
    io.out(
      'Warning: --max-partition-memory-bytes is deprecated and will be removed in Apache Kafka 5.0. ' +
        'Use --batch-size instead.',
    )
  }
  const className = options.value('line-reader') ?? LINE_READER
  const readerProperties = {
    ...settingsOfFile(options.values('reader-config')),
    ...parseEntries(readerEntries),
  }
  const schemas = schemaOptionsOf(
    'Reader',
    { className, defaultClass: LINE_READER },
    readerProperties,
  )
  if (schemas === null && className !== LINE_READER) {
    throw new ToolError(className, 'java.lang.ClassNotFoundException')
  }
  return {
    topic: options.value('topic') ?? '',
    isSync: options.has('sync'),
    format: lineFormat(readerProperties),
    schemas,
    bootstrapServers,
    properties: producerProperties(options, {
      ...settingsOfFile(producerFile),
      ...parseEntries(producerEntries),
    }),
  }
}

/** An explicit option overrides `configured`, which overrides the option's default. */
function producerProperties(options: ParsedOptions, configured: Properties): Properties {
  const merged: Record<string, string> = { 'client.id': CLIENT_ID, ...withoutJavaOnly(configured) }
  for (const [name, setting] of SETTINGS) {
    const number = SETTINGS_WITH_TEXT.has(name) ? null : options.number(name)
    const value = number === null ? options.value(name) : String(number)
    if (options.has(name) || merged[setting] === undefined) merged[setting] = value ?? ''
  }
  if (options.has('compression-codec')) {
    merged['compression.type'] = options.value('compression-codec') ?? 'gzip'
  }
  return merged
}

const SETTINGS_WITH_TEXT: ReadonlySet<string> = new Set(['request-required-acks'])

function deprecated(old: string, now: string): string {
  return `Warning: --${old} is deprecated and will be removed in a future version. Use --${now} instead.`
}
