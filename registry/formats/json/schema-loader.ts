import { parseJavaPattern } from '../../../src/base/patterns/java-parser.ts'
import { catchPatternError, PatternError } from '../../../src/base/patterns/pattern-error.ts'
import {
  InvalidDataError,
  InvalidSchemaError,
  MAX_SCHEMA_DEPTH,
  type ImportedSchema,
} from '../schema-format.ts'
import { isArray, isObject, parseDocument } from './json-document.ts'
import type { JsonObject, JsonValue } from './json-document.ts'
import { checkMetaSchema, findDraft, type Draft } from './meta-schemas.ts'
import { SchemaNode } from './schema-node.ts'

/** The base URI of a schema without `$id`. */
const DEFAULT_BASE = 'schema://registry/'

/** Each keyword with the first draft that has it. */
type Keywords = readonly (readonly [keyword: string, since: Draft])[]
const since = (draft: Draft, names: string): Keywords => names.split(' ').map((n) => [n, draft])

const ASSERTIONS = new Map([
  ...since(4, 'type enum required pattern minLength maxLength minItems maxItems uniqueItems'),
  ...since(4, 'minimum maximum multipleOf minProperties maxProperties'),
  ...since(6, 'const exclusiveMinimum exclusiveMaximum'),
  ...since(2019, 'minContains maxContains dependentRequired'),
])
const APPLICATORS = new Map([
  ...since(4, 'items additionalItems additionalProperties not allOf anyOf oneOf'),
  ...since(6, 'contains propertyNames'),
  ...since(7, 'if then else'),
  ...since(2019, 'unevaluatedItems unevaluatedProperties'),
  ...since(2020, 'prefixItems'),
])
const NAMED_APPLICATORS = new Map([
  ...since(4, 'properties patternProperties dependencies definitions $defs'),
  ...since(2019, 'dependentSchemas'),
])
const REFERENCES = new Map([
  ...since(4, '$ref'),
  ...since(2019, '$recursiveRef'),
  ...since(2020, '$dynamicRef'),
])

/** The context in which a subschema is read. */
interface Scope {
  readonly draft: Draft
  readonly base: string
  /** The document's schemas by `$id` and by anchor. Documents do not share them. */
  readonly identified: Map<string, SchemaNode>
}

/** Parses a schema and resolves its references without I/O. Throws `InvalidSchemaError`. */
export function loadSchema(text: string, imports: readonly ImportedSchema[]): SchemaNode {
  return new SchemaLoader(imports).load(text)
}

class SchemaLoader {
  readonly #imports: Map<string, ImportedSchema>
  readonly #documents = new Map<ImportedSchema, SchemaNode>()
  readonly #nodes = new Map<JsonObject, SchemaNode>()
  readonly #scopes = new Map<SchemaNode, Scope>()
  #rootScope: Scope = { draft: 7, base: DEFAULT_BASE, identified: new Map() }

  constructor(imports: readonly ImportedSchema[]) {
    this.#imports = new Map(imports.map((each) => [each.name.replace(/#$/, ''), each]))
  }

  load(text: string): SchemaNode {
    const root = this.#readDocument('', text)
    this.#rootScope = this.#scopes.get(root) ?? this.#rootScope
    for (const [name, imported] of Array.from(this.#imports)) {
      const uri = resolveUri(name, this.#rootScope.base)
      if (!this.#imports.has(uri)) this.#imports.set(uri, imported)
    }
    // The iteration also visits the nodes that resolving a reference adds.
    for (const [node, scope] of this.#scopes) {
      for (const [keyword, draft] of REFERENCES) {
        const reference = node.annotation(keyword)
        if (reference === undefined || scope.draft < draft) continue
        if (typeof reference !== 'string') fail(node.location, `${keyword} must be a string`)
        const target = this.#resolve(reference, node, scope)
        node.targets.push(keyword === '$ref' ? target : this.#rebind(reference, target, root))
      }
    }
    const heights = new Map<SchemaNode, number>()
    for (const node of this.#scopes.keys()) checkProgress(node, heights, 0)
    return root
  }

  #readDocument(name: string, text: string): SchemaNode {
    let document: JsonValue
    try {
      document = parseDocument(text)
    } catch (error) {
      if (!(error instanceof InvalidDataError)) throw error
      fail(`${name}#`, `cannot be parsed. ${error.message}`)
    }
    const draft = findDraft(document) ?? this.#rootScope.draft
    const scope = { draft, base: resolveUri(name, this.#rootScope.base), identified: new Map() }
    const root = this.#readUnchecked(document, `${name}#`, scope, 0)
    scope.identified.set(scope.base, root)
    return root
  }

  /** Reads a schema that no enclosing meta-schema check has covered. */
  #readUnchecked(source: JsonValue, location: string, scope: Scope, depth: number): SchemaNode {
    const known = isObject(source) ? this.#nodes.get(source) : undefined
    if (known !== undefined) return known
    if (typeof source !== 'boolean') checkMetaSchema(source, scope.draft, location)
    return this.#read(source, location, scope, depth)
  }

  #read(source: JsonValue, location: string, outer: Scope, depth: number): SchemaNode {
    if (depth > MAX_SCHEMA_DEPTH) fail('#', `is nested more than ${MAX_SCHEMA_DEPTH} levels deep`)
    if (typeof source === 'boolean') return new SchemaNode(source, location)
    if (!isObject(source)) fail(location, 'must be an object or a boolean')
    const known = this.#nodes.get(source)
    if (known !== undefined) return known
    const node = new SchemaNode(source, location)
    const scope = identify(node, outer)
    this.#nodes.set(source, node)
    this.#scopes.set(node, scope)
    const read = (child: JsonValue, path: string): SchemaNode =>
      // The meta-schemas of older drafts do not check `$defs`.
      path.startsWith('$defs/') && scope.draft < 2019
        ? this.#readUnchecked(child, `${location}/${path}`, scope, depth + 1)
        : this.#read(child, `${location}/${path}`, scope, depth + 1)
    readKeywords(node, source, scope.draft, read)
    return node
  }

  #resolve(reference: string, from: SchemaNode, scope: Scope): SchemaNode {
    const [name, fragment] = splitFragment(reference)
    const uri = resolveUri(name, scope.base)
    const resource = scope.identified.get(uri) ?? this.#import(name) ?? this.#import(uri)
    if (resource === undefined) {
      const advice = 'Schemas are never fetched; register it and add a reference with this name'
      fail(from.location, `refers to the unknown schema "${reference}". ${advice}`)
    }
    const target = fragment === '' ? resource : this.#findFragment(resource, fragment)
    return target ?? fail(from.location, `refers to "${reference}", which does not exist`)
  }

  #import(name: string): SchemaNode | undefined {
    const imported = this.#imports.get(name)
    if (imported === undefined) return undefined
    const root = this.#documents.get(imported) ?? this.#readDocument(imported.name, imported.text)
    this.#documents.set(imported, root)
    return root
  }

  #findFragment(resource: SchemaNode, fragment: string): SchemaNode | undefined {
    const scope = this.#scopes.get(resource)
    if (scope === undefined) return undefined
    if (!fragment.startsWith('/')) return scope.identified.get(`${scope.base}#${fragment}`)
    let value: JsonValue | undefined = resource.source
    for (const token of fragment.split('/').slice(1)) {
      const key = token.replaceAll('~1', '/').replaceAll('~0', '~')
      if (isObject(value)) value = value.get(key)
      else value = isArray(value) && /^\d+$/.test(key) ? value[Number(key)] : undefined
    }
    if (value === undefined) return undefined
    return this.#readUnchecked(value, resource.location + fragment, scope, 0)
  }

  /** Binds a dynamic reference once: to the root's anchor if there is one, else to its target. */
  #rebind(reference: string, target: SchemaNode, root: SchemaNode): SchemaNode {
    const [, anchor] = splitFragment(reference)
    if (anchor === '') {
      const isDynamic = [root, target].every((node) => node.annotation('$recursiveAnchor') === true)
      return isDynamic ? root : target
    }
    if (target.annotation('$dynamicAnchor') !== anchor) return target
    const outermost = this.#findFragment(root, anchor)
    return outermost?.annotation('$dynamicAnchor') === anchor ? outermost : target
  }
}

/** Records the node's `$id` and anchors, and returns the scope of its keywords. */
function identify(node: SchemaNode, outer: Scope): Scope {
  const id = node.annotation(outer.draft === 4 ? 'id' : '$id')
  const [name, fragment] = splitFragment(typeof id === 'string' ? id : '')
  const base = resolveUri(name, outer.base)
  if (name !== '' && !outer.identified.has(base)) outer.identified.set(base, node)
  for (const anchor of [fragment, node.annotation('$anchor'), node.annotation('$dynamicAnchor')]) {
    if (typeof anchor === 'string' && anchor !== '') outer.identified.set(`${base}#${anchor}`, node)
  }
  return name === '' ? outer : { ...outer, base }
}

type ReadChild = (source: JsonValue, path: string) => SchemaNode

function readKeywords(node: SchemaNode, source: JsonObject, draft: Draft, read: ReadChild): void {
  const isIn = (table: ReadonlyMap<string, Draft>, keyword: string): boolean =>
    (table.get(keyword) ?? Infinity) <= draft
  // Before 2019-09, the keywords next to `$ref` have no effect.
  const isOnlyReference = draft < 2019 && source.has('$ref')
  for (const [keyword, value] of source) {
    const isDefinitions = keyword === 'definitions' || keyword === '$defs'
    if (isOnlyReference && !isDefinitions) continue
    if (isIn(ASSERTIONS, keyword)) node.assertions.set(keyword, value)
    else if (isIn(NAMED_APPLICATORS, keyword) && isObject(value)) {
      const schemas = [...value].filter(([, item]) => keyword !== 'dependencies' || !isArray(item))
      const named = schemas.map(([key, item]) => [key, read(item, `${keyword}/${key}`)] as const)
      if (!isDefinitions) node.maps.set(keyword, new Map(named))
    } else if (!isIn(APPLICATORS, keyword) || (keyword === 'additionalItems' && draft === 2020)) {
      continue
    } else if (isArray(value)) {
      const list = value.map((item, at) => read(item, `${keyword}/${at}`))
      node.lists.set(keyword === 'items' ? 'prefixItems' : keyword, list)
    } else {
      const isRest =
        keyword === 'items' && draft === 2020 && (source.has('prefixItems') || value === false)
      node.children.set(isRest ? 'additionalItems' : keyword, read(value, keyword))
      if (isRest && !node.lists.has('prefixItems')) node.lists.set('prefixItems', [])
    }
  }
  upgradeKeywords(node, source, draft)
  for (const pattern of [...node.strings('pattern'), ...node.named('patternProperties').keys()]) {
    const error = catchPatternError(() => parseJavaPattern(pattern))
    if (error instanceof PatternError)
      fail(node.location, `has an invalid pattern: ${error.message}`)
  }
}

function upgradeKeywords(node: SchemaNode, source: JsonObject, draft: Draft): void {
  for (const [bound, exclusive] of [
    ['minimum', 'exclusiveMinimum'],
    ['maximum', 'exclusiveMaximum'],
  ] as const) {
    const limit = node.number(bound)
    if (draft === 4 && limit !== undefined && source.get(exclusive) === true) {
      node.assertions.set(exclusive, limit)
    }
  }
  const dependencies = source.get('dependencies')
  if (!node.maps.has('dependencies') || !isObject(dependencies)) return
  const required = node.assertions.get('dependentRequired')
  const arrays = [...dependencies].filter(([, item]) => isArray(item))
  const schemas = [...node.named('dependencies'), ...node.named('dependentSchemas')]
  node.assertions.set(
    'dependentRequired',
    new Map([...arrays, ...(isObject(required) ? required : [])]),
  )
  node.maps.set('dependentSchemas', new Map(schemas))
  node.maps.delete('dependencies')
}

/**
 * Rejects a schema that applies itself to the same value again, because validation would never end.
 * Returns the length of the longest chain of schemas that apply to one value.
 */
function checkProgress(node: SchemaNode, heights: Map<SchemaNode, number>, depth: number): number {
  let height = heights.get(node)
  if (height === -1) fail(node.location, 'is part of a $ref cycle without a property or an item')
  if (depth + (height ?? 0) > MAX_SCHEMA_DEPTH) {
    fail(node.location, `is in a chain of more than ${MAX_SCHEMA_DEPTH} references or combinations`)
  }
  if (height !== undefined) return height
  heights.set(node, -1)
  height = 0
  for (const next of [
    ...node.targets,
    ...['allOf', 'anyOf', 'oneOf'].flatMap((keyword) => node.lists.get(keyword) ?? []),
    ...['not', 'if', 'then', 'else'].flatMap((keyword) => node.children.get(keyword) ?? []),
    ...node.named('dependentSchemas').values(),
  ]) {
    height = Math.max(height, 1 + checkProgress(next, heights, depth + 1))
  }
  heights.set(node, height)
  return height
}

function splitFragment(reference: string): readonly [name: string, fragment: string] {
  const at = reference.indexOf('#')
  if (at === -1) return [reference, '']
  const [name, fragment] = [reference.slice(0, at), reference.slice(at + 1)]
  try {
    return [name, decodeURIComponent(fragment)]
  } catch {
    // Generators often leave a percent sign in a definition's name unescaped.
    return [name, fragment]
  }
}

function resolveUri(name: string, base: string): string {
  if (name === '') return base
  return (URL.parse(name, base) ?? URL.parse(name, DEFAULT_BASE))?.href ?? name
}

function fail(location: string, problem: string): never {
  throw new InvalidSchemaError(`Invalid JSON Schema: ${location} ${problem}`)
}
