import { RequestError } from '../api/errors.ts'

/**
 * What Kafka Connect answers to a request that needs a body and has none. That it names a method of Java is an accident
 * there, but it is what scripts see.
 */
export function missingBody(call: string, name: string): RequestError {
  return new RequestError(500, `Cannot invoke "${call}" because "${name}" is null`)
}
