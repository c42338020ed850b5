import type { SchemaDifference } from './differences.ts'
import { isJsonMap } from './json-document.ts'
import { isSubset, toConstantCase } from './keyword-diff.ts'
import type { SchemaNode } from './schema-node.ts'
import { shapeOf } from './schema-shape.ts'
import type { WorkBudget } from './work-budget.ts'

/** Collects the differences of one pair of schemas. Paths are relative to the pair. */
export interface PairReport {
  readonly budget: WorkBudget
  add(type: SchemaDifference['type'], path: string): void
  /** Adds the differences of two subschemas, and returns whether they are compatible. */
  descend(writer: SchemaNode, reader: SchemaNode, path: string): boolean
}

type Members = 'Properties' | 'Items'

export function compareObjects(report: PairReport, writer: SchemaNode, reader: SchemaNode): void {
  const [before, after] = [writer.named('properties'), reader.named('properties')]
  const wasRequired = new Set(writer.strings('required'))
  const isRequired = new Set(reader.strings('required'))
  report.budget.spend(before.size + after.size + wasRequired.size + isRequired.size)
  for (const [name, property] of after) {
    const becameRequired = before.has(name) && isRequired.has(name) && !wasRequired.has(name)
    if (becameRequired && !hasDefault(property)) {
      report.add('REQUIRED_ATTRIBUTE_ADDED', `/required/${name}`)
    }
  }
  for (const [name, property] of before) {
    const counterpart = after.get(name)
    if (counterpart !== undefined) report.descend(property, counterpart, `/properties/${name}`)
    else compareRemoved(report, property, reader, name)
  }
  for (const [name, property] of after) {
    if (!before.has(name))
      compareAddedProperty(report, writer, property, name, isRequired.has(name))
  }
  compareDependencies(report, writer, reader)
  compareUndeclared(report, writer, reader, 'Properties')
}

export function compareArrays(report: PairReport, writer: SchemaNode, reader: SchemaNode): void {
  const [written, accepted] = [findItems(writer), findItems(reader)]
  if (accepted !== undefined) {
    if (written === undefined) report.add('SCHEMA_ADDED', '/items')
    else report.descend(written, accepted, '/items')
  }
  const before = writer.lists.get('prefixItems') ?? []
  const after = reader.lists.get('prefixItems') ?? []
  report.budget.spend(before.length + after.length)
  for (const [index, item] of before.entries()) {
    const counterpart = after[index]
    if (counterpart !== undefined) report.descend(item, counterpart, `/items/${index}`)
    else compareRemoved(report, item, reader, index)
  }
  for (const [index, item] of after.entries()) {
    if (index < before.length) continue
    const path = `/items/${index}`
    const model = findContentModel(report, writer, index)
    if (model === 'open') {
      if (shapeOf(item).kind !== 'empty') report.add('ITEM_ADDED_TO_OPEN_CONTENT_MODEL', path)
    } else if (model !== 'closed' && !report.descend(model, item, path)) {
      report.add('ITEM_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL', path)
    }
  }
  compareUndeclared(report, writer, reader, 'Items')
}

/** `key` is the name of a property or the index of a tuple item. */
function compareRemoved(
  report: PairReport,
  member: SchemaNode,
  reader: SchemaNode,
  key: string | number,
): void {
  const [noun, path] =
    typeof key === 'string' ? ['PROPERTY', `/properties/${key}`] : ['ITEM', `/items/${key}`]
  const model = findContentModel(report, reader, key)
  if (model === 'closed') {
    if (member.source !== false) report.add(`${noun}_REMOVED_FROM_CLOSED_CONTENT_MODEL`, path)
  } else if (model !== 'open' && !report.descend(member, model, path)) {
    report.add(`${noun}_REMOVED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL`, path)
  }
}

function compareAddedProperty(
  report: PairReport,
  writer: SchemaNode,
  property: SchemaNode,
  name: string,
  isRequired: boolean,
): void {
  const path = `/properties/${name}`
  const model = findContentModel(report, writer, name)
  if (model === 'open') {
    if (shapeOf(property).kind === 'empty' && property.targets.length === 0) return
    const required = hasDefault(property) ? 'REQUIRED_PROPERTY_WITH_DEFAULT' : 'REQUIRED_PROPERTY'
    report.add(`${isRequired ? required : 'OPTIONAL_PROPERTY'}_ADDED_TO_OPEN_CONTENT_MODEL`, path)
    return
  }
  if (model !== 'closed' && !report.descend(model, property, path)) {
    report.add('PROPERTY_ADDED_NOT_COVERED_BY_PARTIALLY_OPEN_CONTENT_MODEL', path)
  }
  if (isRequired && !hasDefault(property)) {
    report.add('REQUIRED_PROPERTY_ADDED_TO_UNOPEN_CONTENT_MODEL', path)
  }
}

/**
 * Returns the schema that covers an undeclared property or item in a partially open content model.
 * As in Confluent's diff, a name that matches none of the `patternProperties` counts as closed.
 */
function findContentModel(
  report: PairReport,
  node: SchemaNode,
  key: string | number,
): SchemaNode | 'open' | 'closed' {
  const members: Members = typeof key === 'string' ? 'Properties' : 'Items'
  const patterns =
    typeof key === 'string' ? node.named('patternProperties') : new Map<never, never>()
  for (const [pattern, schema] of patterns) {
    report.budget.spend()
    if (report.budget.matches(pattern, String(key))) return schema
  }
  const additional = findAdditional(node, members)
  if (additional !== undefined) return additional.source === false ? 'closed' : additional
  const unevaluated = node.children.get(`unevaluated${members}`)
  if (unevaluated === undefined || shapeOf(unevaluated).kind === 'empty') {
    return patterns.size === 0 ? 'open' : 'closed'
  }
  return unevaluated.source === false ? 'closed' : unevaluated
}

/** From 2019-09 on, Confluent treats `"items": true` as absent. */
function findItems(node: SchemaNode): SchemaNode | undefined {
  const items = node.children.get('items')
  return items?.source === true && node.draft >= 2019 ? undefined : items
}

function findAdditional(node: SchemaNode, members: Members): SchemaNode | undefined {
  const additional = node.children.get(`additional${members}`)
  return additional?.source === true ? undefined : additional
}

function compareUndeclared(
  report: PairReport,
  writer: SchemaNode,
  reader: SchemaNode,
  members: Members,
): void {
  const compare = (keyword: string, before?: SchemaNode, after?: SchemaNode): void => {
    if (after === undefined || before?.source === false) return
    const [name, path] = [toConstantCase(keyword), `/${keyword}`]
    if (after.source === false) report.add(`${name}_REMOVED`, path)
    else if (before === undefined) report.add(`${name}_NARROWED`, path)
    else if (keyword.startsWith('unevaluated') && shapeOf(before).kind === 'empty') {
      if (shapeOf(after).kind !== 'empty') report.add(`${name}_NARROWED`, path)
    } else report.descend(before, after, path)
  }
  compare(`additional${members}`, findAdditional(writer, members), findAdditional(reader, members))
  const keyword = `unevaluated${members}`
  compare(keyword, writer.children.get(keyword), reader.children.get(keyword))
}

function compareDependencies(report: PairReport, writer: SchemaNode, reader: SchemaNode): void {
  const arraysOf = (node: SchemaNode): ReadonlyMap<string, readonly string[]> => {
    const arrays = node.assertions.get('dependentRequired')
    return isJsonMap(arrays) ? (arrays as ReadonlyMap<string, readonly string[]>) : new Map()
  }
  for (const [name, names] of arraysOf(reader)) {
    const [before, after] = [new Set(arraysOf(writer).get(name)), new Set(names)]
    report.budget.spend(1 + before.size + after.size)
    if (isSubset(after, before)) continue
    const change = before.size === 0 ? 'ADDED' : isSubset(before, after) ? 'EXTENDED' : 'CHANGED'
    report.add(`DEPENDENCY_ARRAY_${change}`, `/dependencies/${name}`)
  }
  for (const [name, after] of reader.named('dependentSchemas')) {
    const before = writer.named('dependentSchemas').get(name)
    report.budget.spend()
    if (before === undefined) report.add('DEPENDENCY_SCHEMA_ADDED', `/dependencies/${name}`)
    else report.descend(before, after, `/dependencies/${name}`)
  }
}

function hasDefault(node: SchemaNode): boolean {
  return node.annotation('default') !== undefined
}
