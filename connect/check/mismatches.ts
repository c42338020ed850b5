// Finds converters, transforms and connectors that cannot handle each other's data.
import { simpleName } from '../plugins/plugins.ts'
import type { CheckedConnector } from './checked-connector.ts'
import { sinkRequirements, sourceTraits } from './connector-traits.ts'
import {
  describeConverter,
  followTransforms,
  formatOf,
  OBJECTS,
  requireShapes,
  type Data,
  type Format,
  type RecordShape,
  type Requirement,
  type Shape,
  type Side,
} from './data-shapes.ts'
import type { Link } from './topic-links.ts'

const SIDES = ['key', 'value'] as const
const READ_AS: Partial<Record<Format, Shape>> = {
  json: 'schemaless',
  string: 'string',
  bytes: 'bytes',
  number: 'number',
}

/** A link, and the data that its source passes to its converters. */
interface Input extends Link {
  readonly written: RecordShape
}

export function checkMismatches(
  connectors: readonly CheckedConnector[],
  links: readonly Link[],
): void {
  const sources = connectors.filter(({ plugin }) => plugin.kind === 'source')
  const written = new Map(sources.map((source) => [source, checkSource(source)]))
  const bySink = Map.groupBy(links, ({ sink }) => sink)
  for (const sink of connectors.filter(({ plugin }) => plugin.kind === 'sink')) {
    const inputs = (bySink.get(sink) ?? []).flatMap((link) => {
      const record = written.get(link.source)
      return record === undefined ? [] : [{ ...link, written: record }]
    })
    for (const input of inputs.length === 0 ? [null] : inputs) {
      const read = { key: readData(sink, 'key', input), value: readData(sink, 'value', input) }
      requireShapes(sink, followTransforms(sink, read), sinkRequirements(sink))
    }
  }
}

function checkSource(source: CheckedConnector): RecordShape {
  const traits = sourceTraits(source)
  const from = { setting: 'connector.class', origin: `from ${simpleName(source.plugin.className)}` }
  const output = followTransforms(source, {
    key: { ...from, shape: traits.key },
    value: { ...from, shape: traits.value },
  })
  for (const side of SIDES) {
    requireShapes(source, output, writeRequirements(source, side), `${side}.converter`)
  }
  return output
}

function writeRequirements(source: CheckedConnector, side: Side): readonly Requirement[] {
  const converter = source.converters[`${side}.converter`]
  const name = `${side}.converter: ${describeConverter(source, converter)}`
  const format = formatOf(converter)
  const copiesBytes = source.plugin.kind === 'source' && source.plugin.copiesBytes === true
  if (copiesBytes && format !== 'bytes' && format !== 'unknown') {
    return [
      {
        side,
        rejects: ['bytes'],
        need: `${name} changes the data; only ByteArrayConverter copies it`,
      },
    ]
  }
  switch (format) {
    case 'bytes':
      return [
        { side, rejects: [...OBJECTS, 'string', 'number'], need: `${name} writes only bytes` },
      ]
    case 'number':
      return [
        { side, rejects: [...OBJECTS, 'string', 'bytes'], need: `${name} writes only numbers` },
      ]
    case 'string': {
      const need = `${name} writes Java's text of an object, such as Struct{id=1}`
      return [{ side, rejects: ['envelope', 'struct', 'bytes'], need, isDoubtful: true }]
    }
    default:
      return []
  }
}

/** Compares the sink's converter with that of its source, and returns the data that it reads. */
function readData(sink: CheckedConnector, side: Side, input: Input | null): Data {
  const setting = `${side}.converter` as const
  const converter = sink.converters[setting]
  const format = formatOf(converter)
  const read: Data = {
    shape: READ_AS[format] ?? 'unknown',
    setting,
    origin: `from ${describeConverter(sink, converter)}`,
  }
  if (input === null) return read
  const { source, topic, written } = input
  const { shape } = written[side]
  const { name, path } = source.definition
  const writer = `"${name || path}"`
  const fromSource = { shape, setting, origin: `from the connector ${writer}` }
  if (shape === 'null') return fromSource
  const conflict = findConflict(input, side)
  if (conflict !== null) {
    const line = source.definition.lines.get(setting) ?? source.definition.line
    const theirs = describeConverter(source, source.converters[setting])
    const message = `${setting}: ${writer} (${path}:${line}) writes the topic ${topic} with ${theirs}, and this sink reads it with ${describeConverter(sink, converter)}: ${conflict.result}`
    sink.findings.add(conflict.isCertain ? 'mismatch' : 'doubtful', setting, message)
    return read
  }
  const isEnhanced =
    converter.settings['enhanced.protobuf.schema.support']?.trim().toLowerCase() === 'true'
  if (
    shape === 'envelope' &&
    converter.plugin?.className.endsWith('.ProtobufConverter') &&
    !isEnhanced
  ) {
    // Debezium recognizes a change event by the full name of its schema.
    return {
      shape: 'struct',
      setting,
      origin: 'whose schema name has lost its package; set enhanced.protobuf.schema.support=true',
    }
  }
  const keepsSchema = format === 'json-envelope' || format === 'registry'
  return keepsSchema && formatOf(source.converters[setting]) === format ? fromSource : read
}

function findConflict(
  { source, sink, written }: Input,
  side: Side,
): { readonly result: string; readonly isCertain: boolean } | null {
  const [writer, reader] = [
    source.converters[`${side}.converter`],
    sink.converters[`${side}.converter`],
  ]
  const [from, to] = [formatOf(writer), formatOf(reader)]
  if ([from, to].some((format) => format === 'unknown' || format === 'bytes')) return null
  if (from === to && writer.plugin?.className === reader.plugin?.className) {
    const [a, b] = [writer, reader].map(({ settings }) =>
      settings['schema.registry.url']?.trim().replace(/\/$/, ''),
    )
    return from !== 'registry' || a === b
      ? null
      : { result: 'their schema.registry.url differs', isCertain: false }
  }
  // A sink that gets an unexpected key does not fail, and many sinks do not use the key.
  const isCertain = side === 'value'
  if (to === 'string') {
    const isText = from.startsWith('json')
    return isText ? null : { result: 'the sink gets binary data as a string', isCertain }
  }
  if (from === 'json-envelope' && to === 'json') {
    return {
      result: 'the sink gets the fields "schema" and "payload" instead of the data',
      isCertain,
    }
  }
  if (from === 'json' && to === 'json-envelope' && 'schema.content' in reader.settings) return null
  const { shape } = written[side]
  if (from === 'string' && to.startsWith('json') && !OBJECTS.includes(shape)) {
    const result = 'this works only if every string is JSON with "schema" and "payload"'
    return to === 'json' ? null : { result, isCertain: false }
  }
  return { result: 'deserialization fails', isCertain: true }
}
