import { RequestError } from '../api/errors.ts'

/**
 * Kafka Connect's response to a missing body. Its NullPointerException message is accidental, but
 * scripts may depend on it.
 */
export function missingBody(call: string, name: string): RequestError {
  return new RequestError(500, `Cannot invoke "${call}" because "${name}" is null`)
}
