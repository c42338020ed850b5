import { types } from 'node:util'
import { InvalidDataError } from '../schema-format.ts'

const MAX_PATH_LENGTH = 200

/** A value does not match its type. The message names the path, such as `items[2].price`. */
export class ValueError extends InvalidDataError {
  readonly #reason: string
  #path = ''
  /** The number of fields, keys and indexes in the path. */
  depth = 0

  constructor(reason: string) {
    super(`Invalid Avro value: ${reason}`)
    this.#reason = reason
  }

  /** Only the end of a long path is kept. */
  prepend(step: string | number): void {
    this.depth += 1
    const path = (typeof step === 'number' ? `[${step}]` : `.${step}`) + this.#path
    this.#path = path.slice(-MAX_PATH_LENGTH)
    const shown = (path === this.#path ? '' : '...') + this.#path.replace(/^\./, '')
    this.message = `Invalid Avro value at ${shown}: ${this.#reason}`
  }

  copy(): ValueError {
    const copy = new ValueError(this.#reason)
    copy.#path = this.#path
    copy.message = this.message
    return copy
  }
}

/** Adds a field name, map key or array index to the path of an error, and returns the error. */
export function within(step: string | number, error: unknown): unknown {
  if (error instanceof ValueError) error.prepend(step)
  return error
}

/** Strings are not quoted, because records may contain secrets. */
export function mismatch(expected: string, value: unknown): ValueError {
  return new ValueError(`expected ${expected}, found ${describe(value)}`)
}

function describe(value: unknown): string {
  if (value === null) return 'null'
  if (value === undefined) return 'nothing'
  if (typeof value === 'number' || typeof value === 'bigint') return String(value).slice(0, 40)
  if (types.isUint8Array(value)) return `${value.length} bytes`
  if (Array.isArray(value)) return 'an array'
  return typeof value === 'object' ? 'an object' : `a ${typeof value}`
}
