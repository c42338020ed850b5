// Turns each ID into an insert, an update or a delete. A change counts only if the database accepts it.
import { present } from '../../../../../src/base/assert.ts'
import { KafketteError, messageOf } from '../../../../../src/base/errors.ts'
import { SimRandom } from '../../../../../src/sim/sim-random.ts'
import {
  hasArrived,
  isDeleted,
  type LoggedChange,
  type ChangeLog,
  type RowOperation,
  type LoggedRow,
} from './change-log.ts'
import { acceptsRow } from './check-solver.ts'
import { referencedBy, type Values } from './table-copy.ts'
import { mapFields, mapValues, type FlowField, type Flow } from './table-flow.ts'
import type { GeneratorStep } from './value-generators.ts'

const MAX_REJECTIONS = 60
const MAX_UPDATES = 2
/** Examining every row for each change would take seconds for the backlog of a benchmark. */
const MAX_CANDIDATES = 256
const NULL_PERMILLE = 100
const MIX: readonly RowOperation[] = ['insert', 'insert', 'insert', 'update', 'update', 'delete']

export interface WriterOptions {
  readonly flows: readonly Flow[]
  readonly log: ChangeLog
  readonly seed: number
  readonly hasSource: boolean
  /** Whether a task may be running beside its replacement. */
  readonly mayHaveZombie: () => boolean
}

/**
 * A row changes again only after its last change has arrived. A snapshot or a poll therefore never
 * merges two changes, and every change must be delivered.
 */
export class ChangeWriter {
  /** Why the last insert of a flow was rejected, and how many were rejected in a row. */
  readonly rejections = new Map<Flow, { readonly count: number; readonly reason: string }>()
  readonly #options: WriterOptions
  readonly #random: SimRandom
  #count = 0
  #last: Promise<unknown> = Promise.resolve()

  constructor(options: WriterOptions) {
    this.#options = options
    this.#random = SimRandom.ofSeed(options.seed)
  }

  /** Changes are committed in the order of the calls. Rejects if no table accepts a row. */
  write(id: string): Promise<LoggedChange> {
    const written = this.#last.then(() => this.#options.log.changes.get(id) ?? this.#write(id))
    this.#last = written
    return written
  }

  isExhausted(flow: Flow): boolean {
    return (this.rejections.get(flow)?.count ?? 0) >= MAX_REJECTIONS
  }

  async #write(id: string): Promise<LoggedChange> {
    const { flows, log, mayHaveZombie } = this.#options

    for (let attempt = 0; attempt < 4 * MAX_REJECTIONS * flows.length; attempt += 1) {
      // A table whose keys have run out is tried only if the others yield nothing.
      const flow = this.#pick(
        flows.filter((each) => attempt > MAX_REJECTIONS || !this.isExhausted(each)),
      )
      const change = flow && this.#propose(flow, { id: Number(id), count: this.#count++ })
      if (change === undefined || !(await this.#commit(change))) continue

      // A zombie could write an old version over a newer one, which no setting of a sink prevents.
      for (const each of mayHaveZombie() ? log.changes.values() : []) {
        if (!hasArrived(each)) each.row.isFinal = true
      }
      return change
    }

    const reasons = [...this.rejections].map(([{ name }, { reason }]) => `${name} (${reason})`)
    throw new KafketteError(
      'APPLICATION',
      `the runner cannot generate a row for ${reasons.join(' or ')}. This is a limit of the runner, and says nothing about the connector${this.#options.hasSource ? '' : '; pass --records'}`,
    )
  }

  #propose(flow: Flow, step: GeneratorStep): LoggedChange | undefined {
    const operation = this.#pick(MIX) ?? 'insert'
    const change = { id: `${step.id}`, arrivals: new Set<never>() }
    const isOpen = (row: LoggedRow): boolean =>
      isSettled(row) &&
      !row.isFinal &&
      (operation === 'delete' ? !row.isReferenced : row.changes.length <= MAX_UPDATES)

    const isAllowed = operation !== 'insert' && flow.limits[operation] === undefined
    const row = isAllowed ? this.#pick(this.#candidatesOf(flow).filter(isOpen)) : undefined
    if (row !== undefined) {
      const versions = [row.initial ?? [], row.changes.map(({ values }) => values)].flat()
      const values = operation === 'delete' ? versions.at(-1) : this.#modify(flow, versions, step)
      return values && { ...change, operation, row, values }
    }

    const values = this.#newValues(flow, step)
    if (values === undefined) return undefined

    const mustExist =
      !this.#options.hasSource && flow.destinations[0]?.table.sink.insertMode === 'update'
    const initial = mustExist
      ? this.#modify(flow, [values], { id: step.id - 1, count: step.count + 1 })
      : undefined
    if (mustExist && initial === undefined) return undefined

    const created = { flow, initial, changes: [], isReferenced: false, isFinal: false }
    return { ...change, operation: 'insert', row: created, values }
  }

  /** Returns undefined while a table that the row must reference has no row. */
  #newValues(flow: Flow, step: GeneratorStep): Values | undefined {
    const { fields, identity, links, untraceableReason } = flow
    const values = new Map(fields.map((field) => [field.name, this.#generate(field, step)]))

    // Rows that differ in one part of a composite key expose a sink that uses only the other parts.
    const sibling = this.#options.log.rowsOf(flow).at(-1)?.changes[0]?.values
    const own = this.#pick(identity)
    const sharesKey =
      sibling !== undefined && untraceableReason === null && this.#random.chance(500)
    const shared = identity
      .filter((each) => sharesKey && each !== own && !each.isCursor)
      .map(({ name }) => name)
    for (const name of shared) values.set(name, sibling?.get(name) ?? null)

    for (const { key, parent } of links) {
      if (key.columns.every((name) => shared.includes(name))) continue

      // Only every second row can be referenced, so that the others can still be deleted.
      const rows = this.#candidatesOf(parent).filter((each, at) => at % 2 === 0 && isSettled(each))
      const row = this.#pick(rows)
      if (row === undefined && parent !== flow) return undefined

      if (row !== undefined) row.isReferenced = true
      for (const [at, name] of referencedBy(key, parent.origin.shape).entries()) {
        values.set(
          present(key.columns[at], 'the column'),
          row?.changes[0]?.values.get(name) ?? null,
        )
      }
    }
    return values
  }

  /** Returns undefined unless the outputs can tell the result from every earlier version. */
  #modify(flow: Flow, versions: readonly Values[], step: GeneratorStep): Values | undefined {
    const mutable = mutableFieldsOf(flow)
    const values = new Map(versions.at(-1))
    for (const field of mutable) values.set(field.name, this.#generate(field, step))

    const differs = (version: Values): boolean =>
      mutable.some(({ name, isCompared }) => isCompared && version.get(name) !== values.get(name))
    return versions.every(differs) ? values : undefined
  }

  async #commit(change: LoggedChange): Promise<boolean> {
    const { flow } = change.row
    const reason = await this.#apply(change).catch(messageOf)

    if (reason === null && change.operation === 'insert') this.rejections.delete(flow)
    else if (reason !== null && change.operation === 'insert') {
      this.rejections.set(flow, { reason, count: (this.rejections.get(flow)?.count ?? 0) + 1 })
    }
    return reason === null
  }

  /** Returns why the change is invalid, or null. */
  async #apply(change: LoggedChange): Promise<string | null> {
    const { log, hasSource } = this.#options
    const { operation, values, row } = change
    const { origin, identity, fields, destinations } = row.flow
    const select = (some: readonly FlowField[]): Values =>
      new Map(some.map(({ name }) => [name, values.get(name) ?? null]))
    if (operation === 'insert' && log.hasRow(row.flow, values)) return 'its keys have run out'

    for (const destination of destinations) {
      const { copy, name } = destination.table
      const mapped = mapValues(mapFields(destination, fields), values)
      if (copy !== null && hasSource && !(await acceptsRow(copy, mapped)))
        return `a CHECK of ${name} rejects it`
      await copy?.addParents(mapped)
    }

    await origin.addParents(values)
    await log.add(change, async () => {
      if (operation === 'insert') await origin.insert(values)
      else if (operation === 'update')
        await origin.update(select(identity), select(mutableFieldsOf(row.flow)))
      // Without a source, the table only validates rows. It keeps this one, to reserve its unique
      // values.
      else if (hasSource) await origin.delete(select(identity))

      if (operation !== 'insert' || row.initial === undefined) return
      await destinations[0]?.table.copy?.addParents(row.initial)
      await destinations[0]?.table.copy?.insert(row.initial)
    })
    return null
  }

  /** The rows, or a random range of them. It starts at an even index. */
  #candidatesOf(flow: Flow): readonly LoggedRow[] {
    const rows = this.#options.log.rowsOf(flow)
    if (rows.length <= MAX_CANDIDATES) return rows

    const start = 2 * this.#random.below(Math.ceil((rows.length - MAX_CANDIDATES) / 2) + 1)
    return rows.slice(start, start + MAX_CANDIDATES)
  }

  #generate({ mayBeNull, generate }: FlowField, step: GeneratorStep): string | null {
    return mayBeNull && this.#random.chance(NULL_PERMILLE) ? null : generate(step)
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items.length === 0 ? undefined : items[this.#random.below(items.length)]
  }
}

/** The fields that an update changes. A poll finds no update that keeps the timestamp. */
export function mutableFieldsOf({ fields, links }: Flow): readonly FlowField[] {
  if (
    fields.some(({ isCursor, isUnique, type }) => isCursor && isUnique && type.kind !== 'integer')
  )
    return []

  return fields.filter(
    ({ name, isUnique, column }) =>
      !isUnique &&
      column.filling !== 'identity' &&
      !links.some(({ key }) => key.columns.includes(name)),
  )
}

function isSettled(row: LoggedRow): boolean {
  return !isDeleted(row) && row.changes.every(hasArrived)
}
