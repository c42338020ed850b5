// The `options` property: a list of values, or a file of them in one of Avro's encodings.
import {
  BinaryReader,
  encodeDefault,
  encodeValue,
  readJson,
  type AvroType,
} from '../../platform/registry/formats/avro/index.ts'
import { parseJsonValue } from '../../platform/registry/formats/avro/avro-schema.ts'
import { InvalidDataError } from '../../platform/registry/formats/schema-format.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { isJsonArray, isJsonObject, type Json } from '../../src/base/exact-json.ts'
import { decodeConfigText } from '../../src/base/properties-text.ts'
import type { ArgProperties } from './arg-properties.ts'
import { readLimitedFile } from './limited-file.ts'

const MAX_OPTION_BYTES = 10_000_000
const MAX_OPTIONS = 200_000
const JSON_TOKEN = /"[^"\\]*(?:\\[^][^"\\]*)*"?|[[\]{}]|[^\s"[\]{}]+/g

/** Reads the options of one schema, which share the limits. */
export class OptionLists {
  #bytes = 0
  #count = 0

  /** Returns each option in Avro's binary encoding. Throws `ConfigError`. */
  read(type: AvroType, args: ArgProperties, warn: (message: string) => void): readonly Buffer[] {
    args.checkExclusive('options')
    const json = args.get('options')
    const options: Buffer[] = []
    if (!isJsonArray(json) && !isJsonObject(json)) {
      throw args.invalid('options', 'a list, or an object with file and encoding')
    }
    try {
      const source = isJsonArray(json)
        ? encodeList(type, json, warn)
        : readFile(type, args.object('options'))
      for (const option of source) options.push(this.#counted(option))
    } catch (error) {
      if (!(error instanceof InvalidDataError)) throw error
      throw new ConfigError(`option ${options.length + 1}: ${error.message}`)
    }
    if (options.length === 0) throw new ConfigError('options must have at least one value')
    return options
  }

  #counted(option: Buffer): Buffer {
    this.#bytes += option.length
    this.#count += 1
    if (this.#bytes <= MAX_OPTION_BYTES && this.#count <= MAX_OPTIONS) return option
    throw new ConfigError(`the options exceed ${MAX_OPTIONS} values or ${MAX_OPTION_BYTES} bytes`)
  }
}

function* encodeList(
  type: AvroType,
  list: readonly Json[],
  warn: (message: string) => void,
): Iterable<Buffer> {
  const isBinary = type.type === 'bytes' || type.type === 'fixed'
  for (const json of list) {
    const value = isBinary && typeof json === 'string' ? Buffer.from(json).toString('latin1') : json
    try {
      yield encodeValue(type, value, 'json')
    } catch (error) {
      if (!(error instanceof InvalidDataError)) throw error
      // Confluent's generator ignores unknown fields, as the notation of defaults does.
      yield encodeDefault(type, value)
      warn(`part of an option is ignored: ${error.message}`)
    }
  }
}

function* readFile(type: AvroType, args: ArgProperties): Iterable<Buffer> {
  const [path, encoding] = [args.string('file'), args.string('encoding')]
  if (path === undefined) throw args.invalid('file', 'a path')
  if (encoding !== 'json' && encoding !== 'binary') throw args.invalid('encoding', 'json or binary')
  const bytes = readLimitedFile(path, MAX_OPTION_BYTES)
  if (encoding === 'json') {
    for (const text of splitJson(decodeConfigText(bytes))) {
      yield encodeValue(type, parseJsonValue(text), 'json')
    }
    return
  }
  const reader = new BinaryReader(bytes, 0)
  for (let start = 0; start < bytes.length; start = reader.position) {
    readJson(type, reader)
    yield bytes.subarray(start, reader.position)
  }
}

/** Splits JSON values that follow each other. The last one may be incomplete. */
function* splitJson(text: string): Iterable<string> {
  let [start, depth] = [0, 0]
  for (const { 0: token, index } of text.matchAll(JSON_TOKEN)) {
    if (token === '{' || token === '[') depth += 1
    if (token === '}' || token === ']') depth -= 1
    if (depth > 0) continue
    yield text.slice(start, index + token.length)
    start = index + token.length
  }
  if (depth > 0) yield text.slice(start)
}
