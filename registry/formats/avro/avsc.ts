// Only avsc's name rules and primitive encoders are used. Its `Type` compiles field names into
// functions, loses fields such as `__proto__`, rejects defaults that Java accepts and trusts the
// counts in a payload.
import { lazyPackage } from '../../../src/base/lazy-package.ts'

/** A cursor in a buffer. It does not grow the buffer. */
export interface Tap {
  buf: Buffer
  pos: number
  writeBoolean(value: boolean): void
  /** Exact below 2^52. */
  writeLong(value: number): void
  writeFloat(value: number): void
  writeDouble(value: number): void
  writeString(value: string): void
}

interface Avsc {
  readonly Tap: new (buffer: Buffer) => Tap
  isValidName(name: string): boolean
}

export const avsc = lazyPackage<Avsc>('avsc/lib/utils.js')
