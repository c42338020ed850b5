import { printDocument } from './json-document.ts'
import type { SchemaNode } from './schema-node.ts'

export type Criterion = 'allOf' | 'anyOf' | 'oneOf'

/**
 * A schema as Confluent's diff classifies it. Each shape has one kind, so a schema that mixes kinds
 * of keywords is an `allOf`, and a type array is an `anyOf`.
 */
export interface Shape {
  /** A JSON type, a criterion, `enum`, `const`, `not`, `if`, `cycle`, `empty` or `false`. */
  readonly kind: string
  readonly node: SchemaNode
  /** The branches of a criterion. Null for other kinds. */
  readonly branches: readonly Shape[] | null
}

const CRITERIA: readonly Criterion[] = ['allOf', 'anyOf', 'oneOf']

/** The keywords that imply a kind. */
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

/** Follows references. */
export function shapeOf(node: SchemaNode): Shape {
  const known = shapes.get(node)
  if (known !== undefined) return known
  // A cycle of plain references ends at this shape.
  shapes.set(node, { kind: 'cycle', node, branches: null })
  const shape = classify(node)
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
  const parts = ['enum', 'const', 'not'].filter((kind) => node.has(kind)).map(leaf)
  if (['if', 'then', 'else'].some((keyword) => node.has(keyword))) parts.push(leaf('if'))
  for (const kind of CRITERIA) {
    const list = node.lists.get(kind)
    if (list === undefined) continue
    const distinct = new Map(list.map((each) => [printDocument(each.source, 'sorted'), each]))
    parts.push(combine(kind, node, () => [...distinct.values()].map(shapeOf)))
  }
  const types = [...new Set(node.strings('type'))]
  if (Array.isArray(node.assertions.get('type'))) {
    parts.push({ kind: 'anyOf', node, branches: types.map(leaf) })
  } else parts.push(...types.map(leaf))
  const declared = new Set(types.map((type) => (type === 'integer' ? 'number' : type)))
  for (const [kind, keywords] of IMPLYING_KEYWORDS) {
    if (!declared.has(kind) && impliesKind(node, kind, keywords)) parts.push(leaf(kind))
  }
  const all = (): Shape[] => [...node.targets.map(shapeOf), ...parts]
  if (node.targets.length + parts.length > 1) return combine('allOf', node, all)
  return all()[0] ?? leaf('empty')
}

/** Confluent's loaders for the older and the newer drafts differ in which keywords count. */
function impliesKind(node: SchemaNode, kind: string, keywords: readonly string[]): boolean {
  const present = keywords.filter((keyword) => node.has(keyword))
  if (node.draft >= 2019) return present.some((keyword) => node.maps.get(keyword)?.size !== 0)
  const hasFormat = node.targets.length === 0 && node.annotation('format') !== undefined
  return present.length > 0 || (kind === 'string' && hasFormat)
}

/** The branches are classified on first use, because they may lead back to the node. */
function combine(kind: Criterion, node: SchemaNode, classifyBranches: () => Shape[]): Shape {
  let branches: readonly Shape[] | undefined
  return {
    kind,
    node,
    get branches() {
      return (branches ??= classifyBranches())
    },
  }
}
