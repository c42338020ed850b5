import {
  findImpliedTypes,
  isArray,
  isJsonMap,
  toDecimal,
  type JsonValue,
  type SchemaNode,
} from '../../../platform/registry/formats/json/index.ts'
import { ExactNumber } from '../../../src/base/exact-json.ts'

const ALL_TYPES = ['null', 'boolean', 'integer', 'number', 'string', 'array', 'object']

/** All schemas that apply to one value through `$ref` and `allOf`, read as one schema. */
export class SchemaView {
  readonly parts: readonly SchemaNode[]
  /** The parts whose title, default and `connect.*` keywords describe the value. */
  readonly #annotated: readonly SchemaNode[]
  /** The parts whose `oneOf` or `anyOf` has already been split into branches. */
  readonly #split: readonly SchemaNode[]
  /** The chosen member of a type array. */
  readonly #type: string | null
  #types: readonly string[] | null = null
  #properties: Map<string, SchemaNode[]> | null = null

  static of(nodes: readonly SchemaNode[]): SchemaView {
    const parts = collectParts(nodes)
    return new SchemaView(parts, parts, [], null)
  }

  private constructor(
    parts: readonly SchemaNode[],
    annotated: readonly SchemaNode[],
    split: readonly SchemaNode[],
    type: string | null,
  ) {
    this.parts = parts
    this.#annotated = annotated
    this.#split = split
    this.#type = type
  }

  annotation(keyword: string): JsonValue | undefined {
    return this.#annotated
      .find((part) => part.annotation(keyword) !== undefined)
      ?.annotation(keyword)
  }

  /** The values of `enum` or `const`. */
  values(): readonly JsonValue[] | null {
    for (const { assertions } of this.parts) {
      if (assertions.has('const')) return [assertions.get('const') ?? null]
      const values = assertions.get('enum')
      if (isArray(values)) return values
    }
    return null
  }

  /** The JSON types that the keywords declare or imply. Empty if they say nothing about the type. */
  types(): readonly string[] {
    return (this.#types ??= this.#type === null ? this.#findTypes() : [this.#type])
  }

  #findTypes(): readonly string[] {
    const lists = this.parts.map((part) => part.strings('type')).filter((list) => list.length > 0)
    if (lists.length === 0) {
      const types = this.values()?.map(typeOf) ?? this.parts.flatMap(findImpliedTypes)
      lists.push([...new Set(types)])
    }
    const isAllowed = (type: string): boolean =>
      lists.every((list) => list.includes(type) || (type === 'integer' && list.includes('number')))
    const allowed = ALL_TYPES.filter(isAllowed)
    const types = allowed.filter((type) => type !== 'integer' || !allowed.includes('number'))
    const order = lists[0] ?? []
    return types.toSorted((a, b) => order.indexOf(a) - order.indexOf(b))
  }

  /** The alternatives of a union or a type array, or null if the value has one type. */
  branches(): readonly SchemaView[] | null {
    const types = this.types()
    if (types.length > 1) {
      return types.map((type) => new SchemaView(this.parts, [], this.#split, type))
    }
    // Next to a scalar type or to properties, a union only restricts the values.
    const [type = 'object'] = types
    if (type === 'object' ? this.properties().size > 0 : type !== 'array') return null
    for (const part of this.parts) {
      const list = part.lists.get('oneOf') ?? part.lists.get('anyOf')
      if (list === undefined || this.#split.includes(part)) continue
      return list.map((branch) => {
        const own = collectParts([branch])
        const parts = [...new Set([...own, ...this.parts])]
        return new SchemaView(parts, own, [...this.#split, part], this.#type)
      })
    }
    return null
  }

  /** Returns a branch that also has the annotations of this union, which take precedence. */
  merge(branch: SchemaView): SchemaView {
    const annotated = [...this.#annotated, ...branch.#annotated]
    return new SchemaView(branch.parts, annotated, branch.#split, branch.#type)
  }

  isNull(): boolean {
    const types = this.types()
    return types.length === 1 && types[0] === 'null'
  }

  properties(): ReadonlyMap<string, readonly SchemaNode[]> {
    if (this.#properties !== null) return this.#properties
    const properties = new Map<string, SchemaNode[]>()
    for (const part of this.parts) {
      for (const [name, node] of part.named('properties')) {
        const nodes = properties.get(name)
        if (nodes === undefined) properties.set(name, [node])
        else nodes.push(node)
      }
    }
    this.#properties = properties
    return properties
  }

  required(): ReadonlySet<string> {
    return new Set(this.parts.flatMap((part) => part.strings('required')))
  }

  children(keyword: string): readonly SchemaNode[] {
    return this.parts.flatMap((part) => part.children.get(keyword) ?? [])
  }
}

/** Each schema comes before the schemas that it includes. */
function collectParts(nodes: readonly SchemaNode[]): readonly SchemaNode[] {
  const parts = new Set<SchemaNode>()
  const visit = (node: SchemaNode): void => {
    if (parts.has(node)) return
    parts.add(node)
    for (const next of [...node.targets, ...(node.lists.get('allOf') ?? [])]) visit(next)
  }
  for (const node of nodes) visit(node)
  return [...parts]
}

function typeOf(value: JsonValue): string {
  if (value instanceof ExactNumber) return toDecimal(value).exponent < 0 ? 'number' : 'integer'
  if (value === null) return 'null'
  return isArray(value) ? 'array' : isJsonMap(value) ? 'object' : typeof value
}
