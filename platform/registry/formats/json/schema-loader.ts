import { InvalidSchemaError, MAX_SCHEMA_DEPTH, type ImportedSchema } from '../schema-format.ts'
import { isJsonMap, type JsonObject, type JsonValue } from './json-document.ts'
import { readKeywords } from './keyword-reader.ts'
import { findDraft, findMetaSchema, isUnversioned, type JsonSchemaDraft } from './meta-schemas.ts'
import {
  DEFAULT_BASE,
  parseSchemaText,
  resolveUri,
  SchemaDocument,
  splitFragment,
  type DocumentPart,
} from './schema-document.ts'
import { failAt, SchemaNode } from './schema-node.ts'

/** Each keyword with the first draft that has it. */
const REFERENCES = Object.entries({ $ref: 4, $recursiveRef: 2019, $dynamicRef: 2020 })

/** Parses a schema and resolves its references without I/O. Throws `InvalidSchemaError`. */
export function loadSchema(text: string, imports: readonly ImportedSchema[]): SchemaNode {
  const source = parseSchemaText('', text)
  try {
    return new SchemaLoader(source, findDraft(source) ?? 7, imports).load()
  } catch (error) {
    if (!(error instanceof InvalidSchemaError) || !isUnversioned(source)) throw error
    return new SchemaLoader(source, 4, imports).load()
  }
}

class SchemaLoader {
  readonly #main: SchemaDocument
  readonly #base: string
  readonly #imports: Map<string, ImportedSchema>
  readonly #documents = new Map<string, SchemaDocument>()
  readonly #loaded = new Map<JsonObject, readonly [SchemaNode, SchemaDocument]>()

  constructor(source: JsonValue, draft: JsonSchemaDraft, imports: readonly ImportedSchema[]) {
    this.#main = new SchemaDocument('', DEFAULT_BASE, source, draft)
    this.#base = this.#main.baseOf(source)
    this.#imports = new Map(imports.map((each) => [each.name.replace(/#$/, ''), each]))
    for (const [name, imported] of Array.from(this.#imports)) {
      const uri = resolveUri(name, this.#base)
      if (!this.#imports.has(uri)) this.#imports.set(uri, imported)
    }
  }

  load(): SchemaNode {
    const root = this.#read(this.#main.root)
    // The iteration also visits the nodes that resolving a reference adds.
    for (const [node, document] of this.#loaded.values()) {
      for (const [keyword, draft] of REFERENCES) {
        const reference = node.annotation(keyword)
        if (reference === undefined || node.draft < draft) continue
        if (typeof reference !== 'string') failAt(node.location, `${keyword} must be a string`)
        const target = this.#read(this.#resolve(reference, node, document))
        node.targets.push(keyword === '$ref' ? target : this.#rebind(reference, target, root))
      }
    }
    const heights = new Map<SchemaNode, number>()
    for (const [node] of this.#loaded.values()) checkChain(node, heights, 0)
    return root
  }

  #read({ source, location, document }: DocumentPart, depth = 0): SchemaNode {
    if (depth > MAX_SCHEMA_DEPTH) failAt('#', `is nested more than ${MAX_SCHEMA_DEPTH} levels deep`)
    if (typeof source === 'boolean') return new SchemaNode(source, location, document.draft)
    if (!isJsonMap(source)) failAt(location, 'must be an object or a boolean')
    const [known] = this.#loaded.get(source) ?? []
    if (known !== undefined) return known
    const node = new SchemaNode(source, location, document.draft)
    this.#loaded.set(source, [node, document])
    const read = (child: JsonValue, path: string): SchemaNode =>
      this.#read({ source: child, location: `${location}/${path}`, document }, depth + 1)
    readKeywords(node, source, read)
    // Only from 2019-09 on does Confluent load the definitions that nothing refers to.
    if (document.draft < 2019) return node
    for (const keyword of source === document.root.source ? ['$defs', 'definitions'] : ['$defs']) {
      const definitions = source.get(keyword)
      if (!isJsonMap(definitions)) continue
      for (const [name, definition] of definitions) read(definition, `${keyword}/${name}`)
    }
    return node
  }

  #resolve(reference: string, from: SchemaNode, document: SchemaDocument): DocumentPart {
    const [name, fragment] = splitFragment(reference)
    const uri = resolveUri(name, document.baseOf(from.source))
    const resource = document.findResource(uri) ?? this.#import(name) ?? this.#import(uri)
    if (resource === undefined) {
      const advice = 'Schemas are never fetched; register it and add a reference with this name'
      failAt(from.location, `refers to the unknown schema "${reference}". ${advice}`)
    }
    // Up to draft 07, Confluent resolves a pointer from the root, even inside another `$id`.
    const mayUseRoot = name === '' && document.draft < 2019
    return (
      resource.document.findFragment(resource, fragment) ??
      (mayUseRoot ? document.findFragment(document.root, fragment) : undefined) ??
      failAt(from.location, `refers to "${reference}", which does not exist`)
    )
  }

  /** Returns the root of a referenced schema or of a meta-schema. */
  #import(key: string): DocumentPart | undefined {
    const imported = this.#imports.get(key)
    const name = imported?.name ?? key
    const known = this.#documents.get(name)
    if (known !== undefined) return known.root
    const text = imported?.text ?? findMetaSchema(key)
    if (text === null) return undefined
    const source = parseSchemaText(name, text)
    const draft = findDraft(source) ?? this.#main.draft
    const document = new SchemaDocument(name, resolveUri(name, this.#base), source, draft)
    this.#documents.set(name, document)
    return document.root
  }

  /** Binds a dynamic reference once: to the root's anchor if there is one, else to its target. */
  #rebind(reference: string, target: SchemaNode, root: SchemaNode): SchemaNode {
    const [, anchor] = splitFragment(reference)
    if (anchor === '') {
      const isDynamic = [root, target].every((node) => node.annotation('$recursiveAnchor') === true)
      return isDynamic ? root : target
    }
    if (target.annotation('$dynamicAnchor') !== anchor) return target
    const found = this.#main.findFragment(this.#main.root, anchor)
    const outermost = found && this.#read(found)
    return outermost?.annotation('$dynamicAnchor') === anchor ? outermost : target
  }
}

/** Limits the longest chain of distinct schemas that apply to one value, and returns its length. */
function checkChain(node: SchemaNode, heights: Map<SchemaNode, number>, depth: number): number {
  let height = heights.get(node)
  if (depth + (height ?? 0) > MAX_SCHEMA_DEPTH) {
    failAt(
      node.location,
      `is in a chain of more than ${MAX_SCHEMA_DEPTH} references or combinations`,
    )
  }
  if (height !== undefined) return height
  height = 0
  heights.set(node, height)
  for (const next of [
    ...node.targets,
    ...['allOf', 'anyOf', 'oneOf'].flatMap((keyword) => node.lists.get(keyword) ?? []),
    ...['not', 'if', 'then', 'else'].flatMap((keyword) => node.children.get(keyword) ?? []),
    ...node.named('dependentSchemas').values(),
  ]) {
    height = Math.max(height, 1 + checkChain(next, heights, depth + 1))
  }
  heights.set(node, height)
  return height
}
