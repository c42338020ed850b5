import { reportLoss, ROUNDED_TIMESTAMP } from '../../src/base/data-loss.ts'
import { KafketteError } from '../../src/base/errors.ts'
import type { ConsumerRecord, Properties } from '../../src/client/index.ts'
import { coordinatorFormatter } from '../dump-log/coordinator-formatter.ts'
import { DEFAULT_FORMATTER } from './consumer-flags.ts'
import { deserializerOf, type Deserializer } from './java-text.ts'

/** Returns an empty buffer to print nothing. Throws if the record cannot be deserialized. */
export type MessageFormatter = (record: ConsumerRecord) => Buffer

/** A formatter that may have to fetch a schema. */
export type AsyncFormatter = (record: ConsumerRecord) => Buffer | Promise<Buffer>

/** The formatter failed for a reason other than the record, so the record must not be skipped. */
export class FormatterUnavailableError extends KafketteError {
  constructor(message: string) {
    super('TOOL', message)
  }
}

const TOOLS = 'org.apache.kafka.tools.consumer.'

/** Returns null for an unsupported class. Unsupported deserializers are reported to `log`. */
export function formatterOf(
  className: string,
  properties: Properties,
  log: (line: string) => void,
): MessageFormatter | null {
  switch (className) {
    case DEFAULT_FORMATTER:
      return defaultFormatter(properties, log)
    case `${TOOLS}LoggingMessageFormatter`:
      return loggingFormatter(defaultFormatter(properties, log), log)
    case `${TOOLS}NoOpMessageFormatter`:
      return () => Buffer.alloc(0)
    default:
      return formatterOfCoordinator(className)
  }
}

/** Kafka's formatters for its internal topics print JSON without line ends. */
function formatterOfCoordinator(className: string): MessageFormatter | null {
  const format = coordinatorFormatter(className)
  return format === null ? null : (record) => Buffer.from(format(record))
}

/** Kafka's LoggingMessageFormatter, which also logs each key and value. */
function loggingFormatter(shown: MessageFormatter, log: (line: string) => void): MessageFormatter {
  return (record) => {
    const { key, value, timestampType, timestampMs } = record
    log(
      `${timestampType}:${timestampMs}, key:${key === null ? 'null' : key.toString()}, ` +
        `value:${value === null ? 'null' : value.toString()}`,
    )
    return shown(record)
  }
}

export function isOn(properties: Properties, name: string, otherwise = false): boolean {
  const text = properties[name]
  return text === undefined ? otherwise : text.trim().toLowerCase() === 'true'
}

export function defaultFormatter(
  properties: Properties,
  log: (line: string) => void,
): MessageFormatter {
  const separator = (name: string, otherwise: string): Buffer =>
    Buffer.from(properties[name] ?? otherwise)
  const deserializer = (name: string): Deserializer | null => {
    const className = properties[name] ?? ''
    const found = className === '' ? null : deserializerOf(className)
    if (found === null && className !== '') {
      log(`Unable to instantiate a deserializer from ${className}`)
    }
    return found
  }
  const settings = {
    columns: COLUMNS.filter(({ name }) => isOn(properties, name, name === 'print.value')),
    keySeparator: separator('key.separator', '\t'),
    lineSeparator: separator('line.separator', '\n'),
    headersSeparator: separator('headers.separator', ','),
    nullLiteral: separator('null.literal', 'null'),
    key: deserializer('key.deserializer'),
    value: deserializer('value.deserializer'),
    headers: deserializer('headers.deserializer'),
  }
  return (record) => {
    const chunks: Buffer[] = []
    settings.columns.forEach(({ show }, index) => {
      if (index > 0) chunks.push(settings.keySeparator)
      chunks.push(...show(record, settings))
    })
    if (settings.columns.length > 0) chunks.push(settings.lineSeparator)
    return Buffer.concat(chunks)
  }
}

interface Settings {
  readonly headersSeparator: Buffer
  readonly nullLiteral: Buffer
  readonly key: Deserializer | null
  readonly value: Deserializer | null
  readonly headers: Deserializer | null
}

interface Column {
  readonly name: string
  readonly show: (record: ConsumerRecord, settings: Settings) => readonly Buffer[]
}

/** In output order. The leader epoch is always reported as not present. */
const COLUMNS: readonly Column[] = [
  {
    name: 'print.timestamp',
    show: ({ timestampType, timestampMs }) => {
      if (timestampMs > Number.MAX_SAFE_INTEGER) reportLoss(ROUNDED_TIMESTAMP)
      return [Buffer.from(timestampMs < 0 ? 'NO_TIMESTAMP' : `${timestampType}:${timestampMs}`)]
    },
  },
  { name: 'print.partition', show: ({ partition }) => [Buffer.from(`Partition:${partition}`)] },
  { name: 'print.offset', show: ({ offset }) => [Buffer.from(`Offset:${offset}`)] },
  {
    name: 'print.delivery',
    show: (record) => {
      const count = 'deliveryCount' in record ? Number(record.deliveryCount) : 'NOT_PRESENT'
      return [Buffer.from(`Delivery:${count}`)]
    },
  },
  { name: 'print.epoch', show: () => [Buffer.from('Epoch:NOT_PRESENT')] },
  { name: 'print.headers', show: headerBytes },
  { name: 'print.key', show: ({ key }, settings) => [shown(key, settings.key, settings)] },
  { name: 'print.value', show: ({ value }, settings) => [shown(value, settings.value, settings)] },
]

export const FORMATTER_PROPERTY_NAMES = [
  ...COLUMNS.map(({ name }) => name),
  ...['key', 'line', 'headers'].map((name) => `${name}.separator`),
  ...['key', 'value', 'headers'].map((name) => `${name}.deserializer`),
  'null.literal',
]

function headerBytes({ headers }: ConsumerRecord, settings: Settings): readonly Buffer[] {
  if (headers.length === 0) return [Buffer.from('NO_HEADERS')]
  return headers.flatMap(({ key, value }, index) => [
    ...(index === 0 ? [] : [settings.headersSeparator]),
    Buffer.from(`${key}:`),
    shown(value, settings.headers, settings),
  ])
}

/** As in Kafka, a null is replaced by the null literal before it is deserialized. */
function shown(
  bytes: Buffer | null,
  deserializer: Deserializer | null,
  { nullLiteral }: Settings,
): Buffer {
  const input = bytes ?? nullLiteral
  return deserializer === null ? input : Buffer.from(deserializer(input))
}
