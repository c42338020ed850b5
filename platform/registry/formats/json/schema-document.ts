// Finds the parts of a schema's JSON by `$id`, anchor and pointer, without loading them as schemas.
import { InvalidDataError } from '../schema-format.ts'
import { isArray, isJsonMap, parseDocument } from './json-document.ts'
import type { JsonObject, JsonValue } from './json-document.ts'
import { roleOf } from './keyword-reader.ts'
import type { JsonSchemaDraft } from './meta-schemas.ts'
import { failAt } from './schema-node.ts'

/** The base URI of a schema without `$id`. */
export const DEFAULT_BASE = 'schema://registry/'
/** Every anchor and nested `$id` repeats its base URI, so the length multiplies their memory. */
const MAX_URI_LENGTH = 1000
const TOKEN = /"[^"\\]*(?:\\[^][^"\\]*)*"?|[{}]|NaN/g

export interface DocumentPart {
  readonly source: JsonValue
  /** The document name and JSON pointer, for error messages. */
  readonly location: string
  readonly document: SchemaDocument
}

/** Like Confluent's parser, ignores the text after the root object and reads `NaN` as a string. */
export function parseSchemaText(name: string, text: string): JsonValue {
  let [depth, end] = [0, text.length]
  for (const { 0: token, index } of /^\s*\{/.test(text) ? text.matchAll(TOKEN) : []) {
    depth += Number(token === '{') - Number(token === '}')
    if (depth > 0) continue
    end = index + 1
    break
  }
  try {
    return parseDocument(
      text.slice(0, end).replaceAll(TOKEN, (it) => (it === 'NaN' ? '"NaN"' : it)),
    )
  } catch (error) {
    if (!(error instanceof InvalidDataError)) throw error
    return failAt(`${name}#`, `cannot be parsed. ${error.message}`)
  }
}

export class SchemaDocument {
  readonly root: DocumentPart
  readonly draft: JsonSchemaDraft
  readonly #uri: string
  /** By `$id` and by anchor. Documents do not share them. */
  readonly #identified = new Map<string, DocumentPart>()
  readonly #bases = new Map<JsonValue, string>()
  /** The values of other keywords, whose IDs must not hide those of real subschemas. */
  readonly #deferred: (readonly [JsonValue, location: string, base: string])[] = []

  constructor(name: string, uri: string, source: JsonValue, draft: JsonSchemaDraft) {
    this.root = { source, location: `${name}#`, document: this }
    this.draft = draft
    this.#uri = this.#shorten(uri)
    this.#identified.set(this.#uri, this.root)
    this.#index(source, this.root.location, this.#uri)
    for (const each of this.#deferred) this.#index(...each)
    const metaSchema = isJsonMap(source) ? source.get('$schema') : undefined
    if (metaSchema !== undefined && typeof metaSchema !== 'string') {
      failAt(`${name}#/$schema`, 'must be a string')
    }
  }

  /** The URI against which the references in a schema are resolved. */
  baseOf(source: JsonValue): string {
    return this.#bases.get(source) ?? this.#uri
  }

  findResource(uri: string): DocumentPart | undefined {
    return this.#identified.get(uri)
  }

  findFragment(resource: DocumentPart, fragment: string): DocumentPart | undefined {
    if (fragment === '') return resource
    const decoded = decode(fragment)
    const named = this.#identified.get(`${this.baseOf(resource.source)}#${decoded}`)
    if (!decoded.startsWith('/')) return named
    // Confluent's loaders decode each token like a form field, ignore a trailing slash, and also
    // look for a member of `$defs` in `definitions`.
    const lenient = fragment.replace(/\/$/, '').replaceAll('+', ' ').split('/').map(decode)
    const aliased = lenient[1] === '$defs' ? lenient.with(1, 'definitions') : lenient
    for (const tokens of [decoded.split('/'), lenient, aliased]) {
      const source = tokens.slice(1).reduce<JsonValue | undefined>(memberOf, resource.source)
      if (source === undefined) continue
      return { source, location: resource.location + tokens.join('/'), document: this }
    }
    return named
  }

  #index(source: JsonValue, location: string, outerBase: string): void {
    if (isArray(source)) {
      for (const [at, item] of source.entries()) this.#index(item, `${location}/${at}`, outerBase)
    }
    if (!isJsonMap(source)) return
    const base = this.#identify(source, location, outerBase)
    for (const [keyword, value] of source) {
      if (!isJsonMap(value) && !isArray(value)) continue
      const [role, path] = [roleOf(keyword), `${location}/${keyword}`]
      if (role === 'schemas') this.#index(value, path, base)
      else if (role === 'named schemas' && isJsonMap(value)) {
        for (const [name, member] of value) this.#index(member, `${path}/${name}`, base)
      } else this.#deferred.push([value, path, base])
    }
  }

  /** Replaces a URI above the limit with a unique one, which still scopes fragments. */
  #shorten(uri: string): string {
    return uri.length > MAX_URI_LENGTH ? `schema://long-${this.#identified.size}/` : uri
  }

  /** Records the `$id` and anchors of a schema, and returns its base URI. */
  #identify(source: JsonObject, location: string, outerBase: string): string {
    const id = source.get(this.draft === 4 ? 'id' : '$id')
    const [name, fragment] = splitFragment(typeof id === 'string' ? id : '')
    const base = this.#shorten(resolveUri(name, outerBase))
    const uris = name === '' ? [] : [base]
    for (const anchor of [decode(fragment), source.get('$anchor'), source.get('$dynamicAnchor')]) {
      if (typeof anchor === 'string' && anchor !== '') uris.push(`${base}#${anchor}`)
    }
    for (const uri of uris) {
      if (!this.#identified.has(uri))
        this.#identified.set(uri, { source, location, document: this })
    }
    this.#bases.set(source, base)
    return base
  }
}

function memberOf(value: JsonValue | undefined, token: string): JsonValue | undefined {
  const key = token.replaceAll('~1', '/').replaceAll('~0', '~')
  if (isJsonMap(value)) return value.get(key)
  return isArray(value) && /^\d+$/.test(key) ? value[Number(key)] : undefined
}

function decode(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    // Generators often leave a percent sign in a definition's name unescaped.
    return text
  }
}

export function splitFragment(reference: string): readonly [name: string, fragment: string] {
  const at = reference.indexOf('#')
  return at === -1 ? [reference, ''] : [reference.slice(0, at), reference.slice(at + 1)]
}

export function resolveUri(name: string, base: string): string {
  if (name === '') return base
  return (URL.parse(name, base) ?? URL.parse(name, DEFAULT_BASE))?.href ?? name
}
