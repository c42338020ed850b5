import { createHash } from '#hashes'
import { present } from '../base/assert.ts'
import type { EventField } from '../ports/events.ts'
import { RowPacker } from './row-packer.ts'

const ROWS_KEPT = 50_000
const ROWS_PER_CHECKPOINT = 10_000

export interface TraceRow {
  readonly seq: number
  readonly atUs: number
  readonly node: string
  readonly kind: string
  readonly fields: Readonly<Record<string, EventField>>
}

/**
 * The event history of a simulation. The hash covers all rows, but only the last 50,000 are kept. A
 * checkpoint hash every 10,000 rows helps to find where two runs diverge.
 */
export class Trace {
  readonly #hash = createHash('sha256')
  readonly #packer = new RowPacker((bytes) => this.#hash.update(bytes))
  readonly #checkpoints: string[] = []
  /** A ring buffer in columns, indexed by `seq % ROWS_KEPT`, to avoid an allocation per row. */
  readonly #atUs: number[] = []
  readonly #nodes: string[] = []
  readonly #kinds: string[] = []
  readonly #fields: TraceRow['fields'][] = []
  #rowCount = 0

  get rowCount(): number {
    return this.#rowCount
  }

  /** `fields` is retained, so the caller must not modify it afterwards. */
  add(atUs: number, node: string, kind: string, fields: TraceRow['fields']): void {
    const seq = this.#rowCount
    const slot = seq % ROWS_KEPT
    this.#atUs[slot] = atUs
    this.#nodes[slot] = node
    this.#kinds[slot] = kind
    this.#fields[slot] = fields
    this.#rowCount = seq + 1
    this.#packer.add(atUs, node, kind, fields)
    if (this.#rowCount % ROWS_PER_CHECKPOINT === 0) this.#checkpoints.push(this.hash())
  }

  /** SHA-256 over all rows so far, in hex. */
  hash(): string {
    this.#packer.flush()
    return this.#hash.copy().digest('hex')
  }

  /** The hash after every 10,000 rows. */
  checkpoints(): readonly string[] {
    return this.#checkpoints
  }

  /** The rows still kept, oldest first. */
  rows(): readonly TraceRow[] {
    const count = Math.min(this.#rowCount, ROWS_KEPT)
    const first = this.#rowCount - count
    return Array.from({ length: count }, (_, index) => this.#row(first + index))
  }

  #row(seq: number): TraceRow {
    const slot = seq % ROWS_KEPT
    const what = `row ${seq} of a trace`
    return {
      seq,
      atUs: present(this.#atUs[slot], what),
      node: present(this.#nodes[slot], what),
      kind: present(this.#kinds[slot], what),
      fields: present(this.#fields[slot], what),
    }
  }
}

/** Formats a row as one line, with its fields sorted by name. */
export function encodeRow(row: TraceRow): string {
  const names = Object.keys(row.fields).sort()
  const fields = names.map((name) => `${name}=${encodeField(row.fields[name])}`)
  return `${row.seq} ${row.atUs} ${row.node} ${row.kind} ${fields.join(' ')}\n`
}

function encodeField(field: EventField | undefined): string {
  if (typeof field === 'string') return JSON.stringify(field)
  if (field === null || typeof field !== 'object') return String(field)
  return `[${field.map((value) => encodeField(value)).join(',')}]`
}
