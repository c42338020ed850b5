// Chooses generators that satisfy the CHECK constraints. The database evaluates each attempt.
import { findMentioned, splitSql } from './sql-expressions.ts'
import type { TableCopy, Values } from './table-copy.ts'
import type { FlowField } from './table-flow.ts'
import type { Check, ShapeColumn } from './table-shape.ts'
import { proposeGenerators, type Generator, type GeneratorStep } from './value-generators.ts'

const MAX_COMBINATIONS = 500
export const SAMPLES: readonly GeneratorStep[] = [0, 1, 2, 3, 4, 5, 88, 999].map((count) => ({
  id: 1_234_567_000 + count,
  count,
}))

/** A table, and the field that fills each of its columns. */
export interface FilledTable {
  readonly copy: TableCopy
  readonly fields: ReadonlyMap<string, FlowField>
}

interface Condition {
  readonly table: FilledTable
  readonly check: Check
  readonly fields: readonly FlowField[]
}

/** Sets the generator of each field, and adds the checks that it cannot satisfy to `unsolved`. */
export async function solveChecks(
  fields: readonly FlowField[],
  tables: readonly FilledTable[],
  presets: ReadonlyMap<string, Generator>,
): Promise<void> {
  const conditions = tables.flatMap(conditionsOf)
  const candidates = new Map<FlowField, readonly Generator[]>()

  for (const field of fields) {
    const own = conditions.filter((each) => each.fields.includes(field))
    candidates.set(field, await findCandidates(field, own, presets.get(field.name)))
  }

  const solved: Condition[] = []
  for (const condition of conditions.filter((each) => each.fields.length > 1)) {
    const related = solved.filter((each) =>
      each.fields.some((field) => condition.fields.includes(field)),
    )
    if (await search(condition.fields, candidates, [condition, ...related])) solved.push(condition)
    else condition.table.copy.unsolved.add(condition.check)
  }
}

/** Whether the checks that depend on these values accept them. */
export async function acceptsRow(copy: TableCopy, values: Values): Promise<boolean> {
  const checks = copy.checks.filter(({ expression }) => {
    const inputs = inputsOf(copy, expression)
    return inputs.length > 0 && inputs.every(({ name }) => values.has(name))
  })
  const expression = checks.map((check) => `(${check.expression})`).join(' AND ')
  return checks.length === 0 || (await evaluate(copy, expression, [values]))
}

function conditionsOf(table: FilledTable): readonly Condition[] {
  const { copy } = table
  const { database, shape } = copy
  // Each of these expressions fails if the value cannot be cast to the column's type.
  const casts = shape.columns
    .filter(({ kind }) => kind === 'other' && database.kind === 'postgres')
    .map(({ name }) => ({ expression: `num_nulls(${database.listOf([name])}) < 2` }))

  return [...casts, ...copy.checks].flatMap((check) => {
    const inputs = inputsOf(copy, check.expression)
    const fields = inputs.flatMap(({ name }) => table.fields.get(name) ?? [])
    if (fields.length === inputs.length) return { table, check, fields }

    // The check also depends on columns whose values the runner does not generate.
    if (fields.length > 0) copy.unsolved.add(check)
    return []
  })
}

/** The generators that satisfy the checks of this field alone. The field gets the first. */
async function findCandidates(
  field: FlowField,
  conditions: readonly Condition[],
  preset: Generator | undefined,
): Promise<readonly Generator[]> {
  const tokens = conditions.flatMap(({ check, table }) =>
    splitSql(check.expression, table.copy.database.kind),
  )
  // Without a cast, nothing shows which values such a type accepts.
  const isUnknown =
    field.type.kind === 'other' && field.type.members.length + conditions.length === 0
  let candidates = [
    ...(preset === undefined ? [] : [preset]),
    ...(isUnknown ? [] : proposeGenerators(field.type, field.isUnique, tokens)),
    ...(field.column.isRequired || field.isUnique ? [] : [() => null]),
  ]

  for (const condition of conditions.filter(({ fields }) => fields.length === 1)) {
    const valid: Generator[] = []
    for (const candidate of candidates) {
      field.generate = candidate
      if (await holds([condition])) valid.push(candidate)
    }

    if (valid.length > 0) candidates = valid
    else condition.table.copy.unsolved.add(condition.check)
  }

  field.generate = candidates[0] ?? (() => null)
  return field.isCursor ? [field.generate] : candidates
}

/** Searches for generators that meet the conditions. If it finds none, it restores the old ones. */
async function search(
  fields: readonly FlowField[],
  candidates: ReadonlyMap<FlowField, readonly Generator[]>,
  conditions: readonly Condition[],
): Promise<boolean> {
  if (await holds(conditions)) return true

  const before = fields.map(({ generate }) => generate)
  const lists = fields.map((field) => candidates.get(field) ?? [])
  const assign = (generators: readonly Generator[]): void => {
    for (const [at, field] of fields.entries()) field.generate = generators[at] ?? field.generate
  }

  let attempts = 0
  for (let rank = 0; rank < lists.flat().length && attempts < MAX_COMBINATIONS; rank += 1) {
    for (const generators of combine(lists, rank)) {
      assign(generators)
      if (await holds(conditions)) return true
      attempts += 1
    }
  }

  assign(before)
  return false
}

/** Every choice of one item from each list whose positions add up to `rank`. */
function* combine<Item>(
  lists: readonly (readonly Item[])[],
  rank: number,
): Iterable<readonly Item[]> {
  const [first, ...others] = lists
  if (first === undefined && rank === 0) yield []

  for (const [at, item] of first?.slice(0, rank + 1).entries() ?? []) {
    for (const rest of combine(others, rank - at)) yield [item, ...rest]
  }
}

async function holds(conditions: readonly Condition[]): Promise<boolean> {
  for (const { table, check, fields } of conditions) {
    const used = [...table.fields].filter(([, field]) => fields.includes(field))
    const rows = SAMPLES.map(
      (step) => new Map(used.map(([name, { generate }]) => [name, generate(step)])),
    )
    if (!(await evaluate(table.copy, check.expression, rows))) return false
  }
  return true
}

async function evaluate(
  copy: TableCopy,
  expression: string,
  rows: readonly Values[],
): Promise<boolean> {
  const { database, shape } = copy
  const inputs = inputsOf(copy, expression)
  const cellOf = ({ name, kind, sqlType }: ShapeColumn, row: Values): string => {
    const literal = database.literal(row.get(name) ?? null, kind)
    return `${database.kind === 'postgres' ? `CAST(${literal} AS ${sqlType})` : literal} AS ${database.listOf([name])}`
  }

  const given = rows.map(
    (row) => `SELECT ${inputs.map((column) => cellOf(column, row)).join(', ')}`,
  )
  const generated = findMentioned(expression, shape.columns, database.kind)
    .filter((column) => column.expression !== undefined)
    .map((column) => `, ${column.expression} AS ${database.listOf([column.name])}`)
  const table = `(SELECT given.*${generated.join('')} FROM (${given.join(' UNION ALL ')}) given) candidate`

  // An error, such as an invalid cast, would also reject an INSERT.
  return await database.select(`SELECT 1 FROM ${table} WHERE NOT (${expression})`).then(
    ({ length }) => length === 0,
    () => false,
  )
}

/** The columns on which an expression depends, also through a generated column. */
function inputsOf(
  { shape: { columns }, database: { kind } }: TableCopy,
  expression: string,
): readonly ShapeColumn[] {
  const nested = findMentioned(expression, columns, kind).map((column) => column.expression ?? '')
  return findMentioned([expression, ...nested].join(), columns, kind).filter(
    ({ filling }) => filling !== 'generated',
  )
}
