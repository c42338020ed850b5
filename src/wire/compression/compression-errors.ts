import { messageOf, WireError } from '../../base/errors.ts'

/** The error code of `node:zlib` for output beyond `maxOutputLength`. */
const TOO_LARGE = 'ERR_BUFFER_TOO_LARGE'

/** The data decompresses to more than the caller's limit. */
export class OutputTooLargeError extends WireError {
  constructor(codec: string) {
    super(`decompressed ${codec} data exceeds the size limit`)
  }
}

/** Converts an error from a compression library to a `WireError`. */
export function toWireError(codec: string, error: unknown): WireError {
  if (error instanceof WireError) return error
  const isTooLarge = error instanceof RangeError && 'code' in error && error.code === TOO_LARGE
  return isTooLarge
    ? new OutputTooLargeError(codec)
    : new WireError(`cannot decompress ${codec} data: ${messageOf(error)}`)
}
