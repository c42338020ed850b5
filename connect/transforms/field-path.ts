import { ConfigError } from '../../src/base/errors.ts'
import type { Field, Schema } from '../api/data/schema.ts'
import { Struct } from '../api/data/struct.ts'
import type { Value } from '../api/data/value.ts'
import { DataError } from '../api/errors.ts'
import { requireMap } from './requirements.ts'

/**
 * The path to a field (KIP-821). Syntax V1 names a top-level field. In V2, dots separate nested
 * fields and backticks quote names that contain dots.
 */
export class FieldPath {
  readonly steps: readonly string[]

  /** Throws `ConfigError` if a V2 path is empty or has an unmatched backtick. */
  constructor(text: string, syntax: 'V1' | 'V2') {
    this.steps = syntax === 'V1' ? [text] : stepsOf(text)
  }

  /** Returns null if the field is missing. Throws `DataError` if a parent is not a struct. */
  fieldIn(schema: Schema): Field | null {
    let found: Field | null = null
    let inside = schema
    for (const step of this.steps) {
      if (inside.type !== 'STRUCT') {
        throw new DataError('Cannot look up fields on non-struct type')
      }
      found = inside.field(step)
      if (found === null) return null
      inside = found.schema
    }
    return found
  }

  /** As in Kafka, a null parent is always replaced with its default. */
  valueIn(struct: Struct, read: (struct: Struct, name: string) => Value): Value {
    let value: Value = struct
    let remaining = this.steps.length
    for (const step of this.steps) {
      if (!(value instanceof Struct)) return null
      remaining -= 1
      value = remaining === 0 ? read(value, step) : value.get(step)
    }
    return value
  }

  /** The map that holds the last step; null if a step before it is missing. */
  parentInMap(map: ReadonlyMap<Value, Value>): ReadonlyMap<Value, Value> | null {
    let parent = map
    for (const step of this.steps.slice(0, -1)) {
      const value = parent.get(step) ?? null
      if (value === null) return null
      parent = requireMap(value, 'nested field access')
    }
    return parent
  }
}

/** A closing backtick counts only before a dot or at the end, and not after a backslash. */
function stepsOf(path: string): readonly string[] {
  if (path === '') throw new ConfigError('The path of a field must not be empty')
  const steps: string[] = []
  let at = 0
  while (at <= path.length) {
    if (path[at] !== '`') {
      const dot = path.indexOf('.', at)
      const end = dot === -1 ? path.length : dot
      steps.push(path.slice(at, end))
      at = end + 1
      continue
    }
    const close = closingBacktick(path, at)
    steps.push(path.slice(at + 1, close).replace(/\\`(?=\.|$)/g, '`'))
    at = close + 2
  }
  return steps
}

function closingBacktick(path: string, open: number): number {
  for (let at = open + 1; at < path.length; at += 1) {
    const isEnd = path[at] === '`' && (at + 1 === path.length || path[at + 1] === '.')
    if (isEnd && path[at - 1] !== '\\') return at
  }
  throw new ConfigError(
    `Incomplete backtick pair in path: [${path}], consider adding a backslash before backtick at position ${open} to escape it`,
  )
}
