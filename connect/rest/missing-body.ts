import { RequestError } from '../api/errors.ts'

/** Java's NullPointerException response to a missing body, which scripts may depend on. */
export function missingBody(call: string, name: string): RequestError {
  return new RequestError(500, `Cannot invoke "${call}" because "${name}" is null`)
}
