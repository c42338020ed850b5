// Reorders the writes to a PostgreSQL table in which rows with different keys are independent.
import type { Parameter, WriteBatch, WriteStatement, WrittenColumn } from '../dialect.ts'
import { applyExpression } from './common-sql.ts'

/** Gives keys that the server finds equal the same identity. Null means that this is unknown. */
type Identify = (value: Parameter | undefined) => string | number | null

interface KeyType {
  /** The expressions that leave a parameter's value as it is, with `$` for the parameter. */
  readonly expressions: RegExp
  readonly identify: Identify
}

const INTEGER: KeyType = {
  expressions: /^\$(?:::int[248])?$/,
  identify: (value) =>
    typeof value === 'bigint' || Number.isSafeInteger(value) ? Number(value) : null,
}
const TEXT: KeyType = {
  expressions: /^\$(?:::varchar)?$/,
  // A column of limited length drops the trailing spaces that do not fit.
  identify: (value) => (typeof value === 'string' ? value.toWellFormed().trimEnd() : null),
}
const UUID: KeyType = {
  expressions: /^(?:CAST\()?\$(?:::varchar)?(?:::uuid| AS uuid\))?$/,
  identify: (value) =>
    typeof value === 'string' ? value.toLowerCase().replaceAll(/[^\da-f]/g, '') : null,
}
const KEY_TYPES = new Map([
  ['int2', INTEGER],
  ['int4', INTEGER],
  ['int8', INTEGER],
  ['text', TEXT],
  ['varchar', TEXT],
  ['bpchar', TEXT],
  ['uuid', UUID],
])

/**
 * Returns the first write of every key, then the second, and so on, so no batch repeats a key. No
 * write is dropped, because the server may reject it. Returns null if it cannot compare the keys.
 */
export function groupByOccurrence(
  batches: readonly WriteBatch[],
  keyTypes: readonly string[],
): readonly WriteBatch[] | null {
  const counts = new Map<string | number, number>()
  const groups = new Map<WriteStatement, (readonly Parameter[])[][]>()
  const keyNames = new Set<string>()

  for (const { statement } of batches) {
    if (groups.has(statement)) continue
    groups.set(statement, [])
    keyNames.add(statement.keys.map(({ name }) => name).join())
    if (!statement.keys.every((key, index) => isComparable(key, keyTypes[index] ?? ''))) return null
  }
  if (keyNames.size > 1) return null

  const identifiers = keyTypes.map((name) => KEY_TYPES.get(name)?.identify)
  for (const { statement, rows } of batches) {
    const own = groups.get(statement) ?? []
    for (const row of rows) {
      const identity = identityOf(row, identifiers)
      if (identity === null) return null
      const count = counts.get(identity) ?? 0
      counts.set(identity, count + 1)
      while (own.length <= count) own.push([])
      own[count]?.push(row)
    }
  }

  return [...groups]
    .flatMap(([statement, own]) => own.map((rows, count) => ({ statement, rows, count })))
    .sort((a, b) => a.count - b.count)
}

function isComparable(key: WrittenColumn, typeName: string): boolean {
  return KEY_TYPES.get(typeName)?.expressions.test(applyExpression(key, '$')) === true
}

function identityOf(
  row: readonly Parameter[],
  identifiers: readonly (Identify | undefined)[],
): string | number | null {
  let identity = identifiers[0]?.(row[0]) ?? null
  for (let index = 1; index < identifiers.length && identity !== null; index++) {
    const part = identifiers[index]?.(row[index]) ?? null
    identity = part === null ? null : `${identity}\0${part}`
  }
  return identity
}
