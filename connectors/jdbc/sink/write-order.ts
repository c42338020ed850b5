// Divides the writes of one transaction into batches, and orders them.
import { hashMapOrder } from '../../../src/base/java-hash-map.ts'
import { javaHash } from '../../../src/base/java-hash.ts'
import { sameSchema, type SinkRecord } from '../../../connect/api/index.ts'
import type { Parameter, TableBatches, TableId, WriteBatch } from '../dialect.ts'
import type { JdbcTarget } from '../jdbc-url.ts'
import type { WritePlan } from './write-planner.ts'

export interface RowWrite {
  readonly record: SinkRecord
  readonly plan: WritePlan
  readonly row: readonly Parameter[]
}

/** Consecutive rows with the same statement are a batch. */
export function batchesOf(writes: readonly RowWrite[], batchSize: number): readonly WriteBatch[] {
  const batches: WriteBatch[] = []
  let last: (WriteBatch & { readonly rows: RowWrite['row'][] }) | undefined
  for (const { plan, row } of writes) {
    if (last?.statement !== plan.statement || last.rows.length >= batchSize) {
      last = { statement: plan.statement, rows: [] }
      batches.push(last)
    }
    last.rows.push(row)
  }
  return batches
}

/** Groups consecutive batches of one table, as long as they have at most `batchSize` rows. */
export function groupByTable(
  batches: readonly WriteBatch[],
  batchSize: number,
): readonly TableBatches[] {
  const groups: [WriteBatch, ...WriteBatch[]][] = []
  let rowCount = 0
  for (const batch of batches) {
    const last = groups.at(-1)
    rowCount += batch.rows.length
    if (last?.[0].statement.table === batch.statement.table && rowCount <= batchSize) {
      last.push(batch)
    } else {
      groups.push([batch])
      rowCount = batch.rows.length
    }
  }
  return groups
}

/**
 * Confluent's sink has a buffer for each table. It flushes one that is full or cannot take the next
 * record, and finally all of them in the order of a HashMap.
 */
export function inJavaOrder(
  writes: readonly RowWrite[],
  batchSize: number,
  target: JdbcTarget,
): readonly RowWrite[] {
  const buffers = new Map<string, { readonly table: TableId; readonly pending: RowWrite[] }>()
  const flushed: RowWrite[][] = []

  for (const write of writes) {
    const { statement, table } = write.plan
    const buffer = buffers.get(statement.table) ?? { table, pending: [] }
    buffers.set(statement.table, buffer)

    const { pending } = buffer
    const previous = pending.at(-1)
    if (previous !== undefined && !mayFollow(previous.record, write.record)) {
      flushed.push(pending.splice(0))
    }
    if (pending.push(write) >= batchSize) flushed.push(pending.splice(0))
  }

  const remaining = hashMapOrder([...buffers.values()], ({ table }) => hashOf(table, target))
  return [...flushed, ...remaining.map(({ pending }) => pending)].flat()
}

function mayFollow(previous: SinkRecord, next: SinkRecord): boolean {
  if (!sameSchema(previous.keySchema, next.keySchema)) return false
  if (next.valueSchema === null) return true
  return previous.value !== null && sameSchema(previous.valueSchema, next.valueSchema)
}

/** Java's `Objects.hash` of the catalog, the schema and the name. */
function hashOf({ schema, name }: TableId, target: JdbcTarget): number {
  const catalog = 'login' in target ? target.login.database : null
  const parts = [catalog, target.kind === 'mysql' && catalog !== null ? null : schema, name]
  return parts.reduce((hash, part) => (Math.imul(31, hash) + javaHash(part ?? '')) | 0, 1)
}
