import { cacheByIdentity } from '../../../../src/base/cache-by-identity.ts'
import { ExactNumber } from '../../../../src/base/exact-json.ts'
import type { SchemaDifference } from './differences.ts'
import { compareNumbers, isArray, isMultipleOf, printDocument } from './json-document.ts'
import type { JsonValue } from './json-document.ts'
import type { SchemaNode } from './schema-node.ts'
import type { Shape } from './schema-shape.ts'

const BOUNDS: Readonly<Record<string, readonly string[]>> = {
  string: ['maxLength', 'minLength'],
  number: ['maximum', 'minimum', 'exclusiveMaximum', 'exclusiveMinimum'],
  object: ['maxProperties', 'minProperties'],
  array: ['maxItems', 'minItems', 'maxContains', 'minContains'],
}

const allowedValues = cacheByIdentity((shape: Shape): ReadonlySet<string> => {
  const value: JsonValue = shape.node.assertions.get(shape.kind) ?? null
  const values = shape.kind === 'enum' && isArray(value) ? value : [value]
  return new Set(values.map((each) => printDocument(each, 'comparable')))
})

/** `maxLength` becomes `MAX_LENGTH`. */
export function toConstantCase(keyword: string): string {
  return keyword.replace(/[A-Z]/g, '_$&').toUpperCase()
}

export function isSubset(some: ReadonlySet<string>, all: ReadonlySet<string>): boolean {
  for (const each of some) if (!all.has(each)) return false
  return true
}

/** Compares the keywords that contain no schema, for two shapes of the same `kind`. */
export function compareKeywords(kind: string, writer: Shape, reader: Shape): SchemaDifference[] {
  const [before, after] = [writer.node, reader.node]
  const differences: SchemaDifference[] = []
  const add = (keyword: string, change: string | null, name?: string): void => {
    if (change !== null)
      differences.push({
        type: `${name ?? toConstantCase(keyword)}_${change}`,
        path: `/${keyword}`,
      })
  }
  for (const keyword of BOUNDS[kind] ?? []) add(keyword, compareBound(keyword, before, after))
  if (kind === 'string' && after.has('pattern')) {
    const pattern = before.assertions.get('pattern')
    if (pattern === undefined) add('pattern', 'ADDED')
    else if (pattern !== after.assertions.get('pattern')) add('pattern', 'CHANGED')
  } else if (kind === 'number') {
    add('multipleOf', compareMultipleOf(before, after))
    if (reader.kind === 'integer' && writer.kind !== 'integer') {
      differences.push({ type: 'TYPE_NARROWED', path: '' })
    }
  } else if (kind === 'array') {
    const isUnique = (node: SchemaNode): boolean => node.assertions.get('uniqueItems') === true
    if (isUnique(after) && !isUnique(before)) add('uniqueItems', 'ADDED')
  } else if (kind === 'enum' || kind === 'const') {
    const [written, accepted] = [allowedValues(writer), allowedValues(reader)]
    if (!isSubset(written, accepted)) {
      add(kind, isSubset(accepted, written) ? 'NARROWED' : 'CHANGED', 'ENUM_ARRAY')
    }
  }
  return differences
}

function boundOf(node: SchemaNode, keyword: string): ExactNumber | undefined {
  // Confluent does not compare the boolean form of an exclusive bound.
  if (node.draft === 4 && keyword.startsWith('exclusive')) return undefined
  const hasDefault = keyword === 'minContains' && node.draft >= 2019 && node.has('contains')
  return node.number(keyword) ?? (hasDefault ? new ExactNumber('1') : undefined)
}

function compareBound(keyword: string, writer: SchemaNode, reader: SchemaNode): string | null {
  const [before, after] = [boundOf(writer, keyword), boundOf(reader, keyword)]
  if (after === undefined) return null
  if (before === undefined) return 'ADDED'
  const order = compareNumbers(after, before)
  if (/max/i.test(keyword)) return order < 0 ? 'DECREASED' : null
  return order > 0 ? 'INCREASED' : null
}

function compareMultipleOf(writer: SchemaNode, reader: SchemaNode): string | null {
  const [before, after] = [writer.number('multipleOf'), reader.number('multipleOf')]
  if (after === undefined) return null
  if (before === undefined) return 'ADDED'
  if (compareNumbers(before, after) === 0 || isMultipleOf(before, after)) return null
  return isMultipleOf(after, before) ? 'EXPANDED' : 'CHANGED'
}
