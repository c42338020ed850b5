// Reads YAML and JSON files that users write. The library parses them; this file sets the limits.
import { Composer, type CST, isAlias, isMap, isScalar, Lexer, type ParsedNode, Parser } from 'yaml'
import type { Scalar, YAMLMap } from 'yaml'
import { ConfigFileError } from '../base/config-file-error.ts'
import { ConfigError } from '../base/errors.ts'
import { indexLines, type KeyLines } from '../base/line-index.ts'
import { readLimitedText } from './input-file.ts'

const MAX_DEPTH = 64
/** Applies to the values that are written, and again to the values with every alias expanded. */
const MAX_VALUES = 100_000
const MAX_EXPANDED_CHARACTERS = 16 * 1024 * 1024
/** Punctuation, spaces and line breaks are tokens too. */
const MAX_TOKENS = 4 * MAX_VALUES

/** Converts the values that have a local tag, such as `!reset`. */
export type YamlTags = Readonly<Record<string, (value: unknown) => unknown>>

/**
 * Returns the value in a YAML or JSON file, or null if the file is empty. Aliases and merge keys are
 * expanded, and an integer that a number cannot hold exactly becomes its decimal string. The limits
 * are 1 MiB, 64 levels and 100,000 values. Throws `ConfigError` with the file and line.
 */
export function readYamlFile(path: string): unknown {
  const documents = readYamlDocuments(path)
  if (documents.length > 1) {
    throw new ConfigError(`${path}: expected one YAML document, found ${documents.length}`)
  }
  return documents[0] ?? null
}

/** Like `readYamlFile`, but returns every document that is not empty. */
export function readYamlDocuments(path: string, tags: YamlTags = {}): unknown[] {
  const reader = new YamlReader(path, readLimitedText(path), tags, (scalar) => scalar.value)
  return reader.read().filter((document) => document !== null)
}

/** Like `readYamlDocuments`, for the text of a Kubernetes manifest, with the line of every key. */
export function parseManifests(
  path: string,
  text: string,
): { readonly documents: readonly unknown[]; readonly lines: KeyLines } {
  const reader = new YamlReader(path, text, {}, kubernetesScalar)
  return { documents: reader.read().filter((document) => document !== null), lines: reader.lines }
}

/** Kubernetes has the booleans and integers of YAML 1.1, such as `yes`, `010` and `1_000`. */
function kubernetesScalar({ type, tag, source, value }: Scalar.Parsed): unknown {
  if (type !== 'PLAIN' || tag !== undefined) return value
  if (/^(?:[yY]|[yY]es|YES|[oO]n|ON)$/.test(source)) return true
  if (/^(?:[nN]|[nN]o|NO|[oO]ff|OFF)$/.test(source)) return false
  if (!/^\d[\d_]*$/.test(source)) return value
  return BigInt(source.replaceAll('_', '').replace(/^0(?=[0-7]+$)/, '0o'))
}

class YamlReader {
  readonly lines: KeyLines = new WeakMap()
  readonly #path: string
  readonly #tags: YamlTags
  readonly #text: string
  readonly #lineAt: (offset: number) => number
  readonly #valueOf: (scalar: Scalar.Parsed) => unknown
  readonly #anchors = new Map<string, ParsedNode>()
  /** An alias keeps the target that it had where it is written, even if the name is reused. */
  readonly #targets = new Map<ParsedNode, ParsedNode>()
  readonly #parents = new Set<ParsedNode>()
  readonly #seen = new Set<ParsedNode>()
  #values = 0
  #characters = 0

  constructor(
    path: string,
    text: string,
    tags: YamlTags,
    valueOf: (scalar: Scalar.Parsed) => unknown,
  ) {
    this.#path = path
    this.#tags = tags
    this.#text = text.replaceAll(/\r\n?/g, '\n')
    this.#lineAt = indexLines(this.#text)
    this.#valueOf = valueOf
  }

  read(): unknown[] {
    // The library's check for duplicate keys takes quadratic time.
    const composer = new Composer({ intAsBigInt: true, uniqueKeys: false, schema: 'core' })
    const limit = Error.stackTraceLimit
    // A file that is not YAML can produce an error for each token.
    Error.stackTraceLimit = 0
    try {
      return Array.from(composer.compose(this.#tokens(), true), ({ errors: [error], contents }) => {
        // Some messages end with a quote from the file, which may hold a secret.
        if (error) throw this.#error(error.pos[0], error.message.replace(/: ".*/s, ''))
        return this.#convert(contents)
      })
    } finally {
      Error.stackTraceLimit = limit
    }
  }

  *#tokens(): Generator<CST.Token> {
    const parser = new Parser()
    let count = 0
    for (const lexeme of new Lexer().lex(this.#text)) {
      yield* parser.next(lexeme)
      if (parser.stack.length > MAX_DEPTH + 2) throw this.#tooDeep(parser.offset)
      if (++count > MAX_TOKENS) throw this.#error(parser.offset, 'The file has too many values')
    }
    yield* parser.end()
  }

  #convert(node: ParsedNode | null): unknown {
    if (node === null) return null
    const [offset, end] = node.range
    if (isScalar(node)) this.#characters += end - offset
    if (++this.#values > MAX_VALUES || this.#characters > MAX_EXPANDED_CHARACTERS) {
      throw this.#error(offset, 'The file exceeds 100,000 values or 16 MiB with aliases expanded')
    }
    if (isAlias(node)) return this.#convert(this.#resolve(node, node.source))
    if (node.anchor && !this.#seen.has(node)) this.#anchors.set(node.anchor, node)
    this.#seen.add(node)
    let value: unknown
    if (isScalar(node)) {
      value = this.#valueOf(node)
      if (typeof value === 'bigint') value = exactInteger(value)
    } else {
      if (this.#parents.size >= MAX_DEPTH) throw this.#tooDeep(offset)
      this.#parents.add(node)
      value = isMap(node) ? this.#mapping(node) : node.items.map((item) => this.#convert(item))
      this.#parents.delete(node)
    }
    if (!node.tag?.startsWith('!') || node.tag === '!') return value
    const convertTagged = this.#tags[node.tag]
    if (convertTagged) return convertTagged(value)
    throw this.#error(offset, 'Unknown tag; put a value that starts with "!" in quotes')
  }

  #resolve(alias: ParsedNode, name: string): ParsedNode {
    const target = this.#targets.get(alias) ?? this.#anchors.get(name)
    const [offset] = alias.range
    if (!target) throw this.#error(offset, `The alias *${name} has no anchor before it`)
    if (this.#parents.has(target)) throw this.#error(offset, `The alias *${name} contains itself`)
    this.#targets.set(alias, target)
    return target
  }

  #mapping(node: YAMLMap.Parsed): Record<string, unknown> {
    const own = new Map<string, unknown>()
    const merged = new Map<string, unknown>()
    const lines = new Map<string, number>()
    for (const pair of node.items) {
      const key = this.#convert(pair.key)
      const value = this.#convert(pair.value)
      const [offset] = pair.key.range
      if (typeof key === 'object' && key !== null) {
        throw this.#error(offset, 'A key must be text; put a value that starts with "{" in quotes')
      }
      const name = String(key)
      if (name === '<<' && isScalar(pair.key) && pair.key.type === 'PLAIN') {
        for (const source of [value].flat()) {
          if (!isYamlMapping(source)) throw this.#error(offset, '"<<" can merge only mappings')
          for (const [k, v] of Object.entries(source)) if (!merged.has(k)) merged.set(k, v)
          for (const [k, line] of this.lines.get(source) ?? [])
            if (!lines.has(k)) lines.set(k, line)
        }
      } else if (own.has(name) && own.get(name) !== value) {
        throw this.#error(offset, `The key ${JSON.stringify(name)} is defined twice`)
      } else {
        own.set(name, value)
        lines.set(name, this.#lineAt(offset))
      }
    }
    const mapping = Object.fromEntries([...merged, ...own])
    this.lines.set(mapping, lines)
    return mapping
  }

  #tooDeep(offset: number): ConfigError {
    return this.#error(offset, `Values are nested more than ${MAX_DEPTH} levels deep`)
  }

  #error(offset: number, message: string): ConfigError {
    return new ConfigFileError(this.#path, this.#lineAt(offset), message)
  }
}

export function isYamlMapping(value: unknown): value is Record<string, unknown> {
  return (
    typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
  )
}

function exactInteger(value: bigint): number | string {
  return Number.isSafeInteger(Number(value)) ? Number(value) : String(value)
}
