// Parses the JSON that users write in signals.
import { isObject } from '../../../src/base/is-object.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../../../src/base/patterns/pattern-error.ts'

export interface Signal {
  readonly id: string | null
  readonly type: string
  /** JSON text. */
  readonly data: string | null
  /** Called once the signal has changed the snapshot's progress, before it causes any record. */
  readonly onAccepted?: () => void
}

export interface SnapshotCondition {
  /** A pattern for an incremental snapshot, and a name for a blocking one. */
  readonly table: string
  readonly filter: string
}

export interface SnapshotData {
  readonly isBlocking: boolean
  /** Patterns or names. */
  readonly tables: readonly string[]
  readonly conditions: readonly SnapshotCondition[]
  readonly surrogateKey: string | null
  /** The fields that Debezium does not read. */
  readonly unknownFields: readonly string[]
}

type Fields = Readonly<Record<string, unknown>>

/** The message completes the sentence "The signal is ignored, because". */
export class SignalError extends Error {}

export const MAX_SIGNAL_LENGTH = 1024 * 1024
const SNAPSHOT_FIELDS = new Set([
  'type',
  'data-collections',
  'additional-conditions',
  'surrogate-key',
])

/** Parses a Kafka record's value or a line of the signal file. */
export function parseSignal(text: string, needsId: boolean): Signal {
  const fields = parseFields(text, 'it')
  if (!isObject(fields['data'])) throw new SignalError('its "data" is not a JSON object')
  const id = typeof fields['id'] === 'number' ? String(fields['id']) : textAt(fields, 'id')
  const type = textAt(fields, 'type')
  if (type === null) throw new SignalError('it has no "type"')
  if (id === null && needsId) throw new SignalError('it has no "id"')
  try {
    return { id, type, data: JSON.stringify(fields['data']) }
  } catch {
    throw new SignalError('its "data" is nested too deeply')
  }
}

export function parseData({ data }: Signal): Fields {
  return data === null || data === '' ? {} : parseFields(data, 'its data')
}

/** For `execute-snapshot` and `stop-snapshot`. */
export function readSnapshotData(data: Fields): SnapshotData {
  const type = textAt(data, 'type')?.toLowerCase() ?? 'incremental'
  if (type !== 'incremental' && type !== 'blocking') {
    throw new SignalError(`its "type" is "${type}" instead of "incremental" or "blocking"`)
  }
  const tables = listAt(data, 'data-collections').map((table) => {
    if (typeof table !== 'string') throw new SignalError('"data-collections" must contain strings')
    return checkPattern(table.trim())
  })
  const conditions = listAt(data, 'additional-conditions').map((entry) => {
    const [table = null, filter = null] = ['data-collection', 'filter'].map((name) =>
      isObject(entry) ? textAt(entry, name) : null,
    )
    if (table !== null && filter !== null) return { table: checkPattern(table), filter }
    throw new SignalError('each of "additional-conditions" needs "data-collection" and "filter"')
  })
  const surrogateKey = textAt(data, 'surrogate-key') ?? ''
  return {
    isBlocking: type === 'blocking',
    tables,
    conditions,
    surrogateKey: surrogateKey.trim() === '' ? null : surrogateKey,
    unknownFields: Object.keys(data).filter((name) => !SNAPSHOT_FIELDS.has(name)),
  }
}

export function textAt(fields: Fields, name: string): string | null {
  const value = fields[name] ?? null
  if (value === null || typeof value === 'string') return value
  throw new SignalError(`"${name}" must be a string`)
}

function listAt(fields: Fields, name: string): readonly unknown[] {
  const value = fields[name] ?? []
  if (Array.isArray(value)) return value
  throw new SignalError(`"${name}" must be a list`)
}

function parseFields(text: string, subject: string): Fields {
  if (text.length > MAX_SIGNAL_LENGTH) {
    throw new SignalError(`${subject} has more than ${MAX_SIGNAL_LENGTH} characters`)
  }
  let value: unknown
  try {
    value = JSON.parse(text)
  } catch {
    throw new SignalError(`${subject} is not valid JSON`)
  }
  if (isObject(value)) return value
  throw new SignalError(`${subject} is not a JSON object`)
}

function checkPattern(source: string): string {
  const compiled = catchPatternError(() => new JavaPattern(source))
  if (!(compiled instanceof PatternError)) return source
  throw new SignalError(`it has an invalid regex: ${compiled.message}`)
}
