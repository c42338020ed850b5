import { printDocument } from './json-document.ts'
import type { SchemaNode } from './schema-node.ts'

export type Criterion = 'allOf' | 'anyOf' | 'oneOf'

/**
 * A schema as Confluent's diff classifies it. Each shape has one kind, so a schema that mixes kinds
 * of keywords is an `allOf`, and a type array is an `anyOf`.
 */
export interface Shape {
  /** A JSON type, a criterion, `enum`, `const`, `not`, `if`, `empty` or `false`. */
  readonly kind: string
  readonly node: SchemaNode
  /** The branches of a criterion. Null for other kinds. */
  readonly branches: readonly Shape[] | null
}

const CRITERIA: readonly Criterion[] = ['allOf', 'anyOf', 'oneOf']

/** The keywords that imply a kind if a schema has no `type`. */
const IMPLYING_KEYWORDS = Object.entries({
  array:
    'items prefixItems additionalItems unevaluatedItems minItems maxItems uniqueItems contains',
  object:
    'properties required minProperties maxProperties dependentRequired dependentSchemas ' +
    'patternProperties additionalProperties unevaluatedProperties propertyNames',
  number: 'minimum maximum exclusiveMinimum exclusiveMaximum multipleOf',
  string: 'minLength maxLength pattern',
}).map(([kind, keywords]) => [kind, keywords.split(' ')] as const)

const shapes = new WeakMap<SchemaNode, Shape>()

/** Follows references. The loader has checked that this recursion ends. */
export function shapeOf(node: SchemaNode): Shape {
  const shape = shapes.get(node) ?? classify(node)
  shapes.set(node, shape)
  return shape
}

export function findImpliedTypes(node: SchemaNode): readonly string[] {
  const implied = IMPLYING_KEYWORDS.filter(([, keywords]) => keywords.some((k) => node.has(k)))
  return implied.map(([kind]) => kind)
}

function classify(node: SchemaNode): Shape {
  const leaf = (kind: string): Shape => ({ kind, node, branches: null })
  if (node.source === false) return leaf('false')
  const parts = node.targets.map(shapeOf)
  for (const kind of ['enum', 'const', 'not', 'if']) if (node.has(kind)) parts.push(leaf(kind))
  for (const kind of CRITERIA) {
    const list = node.lists.get(kind)
    if (list === undefined) continue
    const distinct = new Map(list.map((each) => [printDocument(each.source, 'sorted'), each]))
    parts.push({ kind, node, branches: [...distinct.values()].map(shapeOf) })
  }
  const types = node.strings('type').map(leaf)
  if (Array.isArray(node.assertions.get('type')))
    parts.push({ kind: 'anyOf', node, branches: types })
  else parts.push(...(types.length > 0 ? types : findImpliedTypes(node).map(leaf)))
  if (parts.length > 1) return { kind: 'allOf', node, branches: parts }
  return parts[0] ?? leaf('empty')
}
