import { InvalidSchemaError } from '../schema-format.ts'
import { compareArrays, compareObjects, type PairReport } from './content-model-diff.ts'
import { LENIENT_CHANGES, type SchemaDifference } from './differences.ts'
import { isArray } from './json-document.ts'
import { compareKeywords } from './keyword-diff.ts'
import type { SchemaNode } from './schema-node.ts'
import { shapeOf, type Shape } from './schema-shape.ts'
import { WorkBudget } from './work-budget.ts'

const MAX_STEPS = 300_000
/** References can make a comparison deeper than either schema. */
const MAX_DEPTH = 400
/** A definition that is used many times repeats its differences under each path. */
const MAX_DIFFERENCES = 100
const COMPATIBLE: readonly SchemaDifference[] = []

type PairMap = Map<Shape, Map<Shape, readonly SchemaDifference[] | 'pending'>>

/**
 * Returns the changes from `writer` to `reader` that Confluent's registry rejects. Throws
 * `InvalidSchemaError` at the work limit.
 */
export function findDifferences(
  writer: SchemaNode,
  reader: SchemaNode,
  isLenient: boolean,
): readonly SchemaDifference[] {
  return new SchemaDiff(isLenient).run(shapeOf(writer), shapeOf(reader))
}

class SchemaDiff {
  readonly #budget = new WorkBudget(MAX_STEPS, failOnLimit)
  readonly #isLenient: boolean
  #results: PairMap = new Map()
  #previous: PairMap = new Map()
  /** The pairs that were assumed to be compatible while their own comparison was in progress. */
  #assumed: (readonly [Shape, Shape])[] = []
  #depth = 0

  constructor(isLenient: boolean) {
    this.#isLenient = isLenient
  }

  /** A wrong assumption can hide a difference, so a pass that accepts the pair must confirm it. */
  run(writer: Shape, reader: Shape): readonly SchemaDifference[] {
    for (;;) {
      const differences = this.#compare(writer, reader)
      const holds = ([a, b]: readonly [Shape, Shape]): boolean =>
        this.#results.get(a)?.get(b)?.length === 0
      if (differences.length > 0 || this.#assumed.every(holds)) return differences
      for (const pair of this.#assumed) {
        const [a, b] = pair
        if (!holds(pair)) rowOf(this.#previous, a).set(b, this.#results.get(a)?.get(b) ?? [])
      }
      this.#results = new Map()
      this.#assumed = []
    }
  }

  #compare(writer: Shape, reader: Shape): readonly SchemaDifference[] {
    this.#budget.spend()
    const row = rowOf(this.#results, writer)
    const known = row.get(reader)
    if (known === 'pending') {
      const previous = this.#previous.get(writer)?.get(reader)
      if (typeof previous === 'object') return previous
      this.#assumed.push([writer, reader])
      return COMPATIBLE
    }
    if (known !== undefined) return known
    row.set(reader, 'pending')
    const differences: SchemaDifference[] = []
    this.#enter()
    this.#compareShapes(this.#createReport(differences), writer, reader)
    this.#depth -= 1
    row.set(reader, differences)
    return differences
  }

  #enter(): void {
    this.#depth += 1
    if (this.#depth > MAX_DEPTH) failOnLimit(`it is more than ${MAX_DEPTH} levels deep`)
  }

  #createReport(differences: SchemaDifference[]): PairReport {
    const add = (type: string, path: string): void => {
      if (this.#isLenient && LENIENT_CHANGES.has(type)) return
      if (differences.length < MAX_DIFFERENCES) differences.push({ type, path })
    }
    const descend = (writer: SchemaNode, reader: SchemaNode, path: string): boolean => {
      const found = this.#compare(shapeOf(writer), shapeOf(reader))
      this.#budget.spend(found.length >> 3)
      for (const each of found) add(each.type, path + each.path)
      return found.length === 0
    }
    return { budget: this.#budget, add, descend }
  }

  #canRead(writer: Shape, reader: Shape): boolean {
    return this.#compare(writer, reader).length === 0
  }

  #compareShapes(report: PairReport, writer: Shape, reader: Shape): void {
    if (writer.branches !== null && reader.branches !== null) {
      this.#compareCombined(report, writer, reader)
      return
    }
    if (reader.branches !== null && (reader.branches.length === 1 || reader.kind !== 'allOf')) {
      if (reader.branches.some((branch) => this.#canRead(writer, branch))) return
    }
    if (writer.branches !== null && (writer.branches.length === 1 || writer.kind === 'allOf')) {
      if (writer.branches.some((branch) => this.#canRead(branch, reader))) return
    }
    const kind = kindOf(writer)
    if (kind !== kindOf(reader)) {
      // A Connect Decimal is a string or a number, depending on `decimal.format`.
      const areBytes = [writer, reader].every((s) => s.node.annotation('connect.type') === 'bytes')
      if (kind !== 'false' && reader.kind !== 'empty' && !areBytes) report.add('TYPE_CHANGED', '')
      return
    }
    const [before, after] = [writer.node, reader.node]
    if (kind === 'object') compareObjects(report, before, after)
    else if (kind === 'array') compareArrays(report, before, after)
    else if (kind === 'not') {
      const [rejected, rejects] = [before.children.get('not'), after.children.get('not')]
      if (rejected && rejects && !this.#canRead(shapeOf(rejects), shapeOf(rejected))) {
        report.add('NOT_TYPE_EXTENDED', '/not')
      }
    } else if (kind === 'enum') {
      const values = before.assertions.get('enum')
      this.#budget.spend(isArray(values) ? values.length >> 3 : 0)
    }
    for (const { type, path } of compareKeywords(kind, writer, reader)) report.add(type, path)
  }

  #compareCombined(report: PairReport, writer: Shape, reader: Shape): void {
    const [before, after] = [writer.branches ?? [], reader.branches ?? []]
    const isCriterionCompatible =
      writer.kind === reader.kind ||
      reader.kind === 'anyOf' ||
      (before.length === 1 && (after.length === 1 || reader.kind === 'oneOf')) ||
      (after.length === 1 && writer.kind === 'allOf')
    if (!isCriterionCompatible) {
      report.add('COMBINED_TYPE_CHANGED', '')
      return
    }
    if (before.length < after.length && reader.kind === 'allOf') {
      report.add('PRODUCT_TYPE_EXTENDED', '')
    } else if (before.length > after.length && writer.kind !== 'allOf') {
      report.add('SUM_TYPE_NARROWED', '')
    }
    if (this.#countMatches(before, after) < Math.min(before.length, after.length)) {
      report.add('COMBINED_TYPE_SUBSCHEMAS_CHANGED', '')
    }
  }

  /** The size of a maximum bipartite matching of compatible branches, by augmenting paths. */
  #countMatches(writers: readonly Shape[], readers: readonly Shape[]): number {
    const owners = new Map<number, Shape>()
    const free = new Map(readers.entries())
    const assign = (writer: Shape, visited: Set<number>): boolean => {
      // Trying unmatched branches first keeps a long union in an unchanged order linear.
      for (const [index, reader] of free) {
        if (!this.#canRead(writer, reader)) continue
        free.delete(index)
        owners.set(index, writer)
        return true
      }
      for (const [index, owner] of owners) {
        this.#budget.spend()
        if (visited.has(index) || !this.#canRead(writer, readers[index] as Shape)) continue
        this.#enter()
        const isMoved = assign(owner, visited.add(index))
        this.#depth -= 1
        if (!isMoved) continue
        owners.set(index, writer)
        return true
      }
      return false
    }
    return writers.filter((writer) => free.size > 0 && assign(writer, new Set())).length
  }
}

function rowOf(pairs: PairMap, writer: Shape): Map<Shape, readonly SchemaDifference[] | 'pending'> {
  const row = pairs.get(writer) ?? new Map<Shape, readonly SchemaDifference[] | 'pending'>()
  pairs.set(writer, row)
  return row
}

function kindOf({ kind }: Shape): string {
  return kind === 'integer' ? 'number' : kind
}

function failOnLimit(problem: string): never {
  throw new InvalidSchemaError(`The compatibility check was stopped: ${problem}`)
}
