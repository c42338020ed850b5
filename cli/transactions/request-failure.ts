import { KafkaError } from '../../src/client/index.ts'
import { isFromCluster, ToolError } from '../tool-errors.ts'

/**
 * Prefixes a failure with `what`, as kafka-transactions.sh does. `reasonOf` supplies the message
 * that Kafka's admin client would use for an error code.
 */
export async function orFail<T>(
  what: string,
  response: Promise<T>,
  reasonOf: (error: KafkaError) => string = ({ message }) => message,
): Promise<T> {
  try {
    return await response
  } catch (error) {
    if (!isFromCluster(error)) throw error
    const why = error instanceof KafkaError ? reasonOf(error) : error.message
    throw new ToolError(failure(what, why), undefined, { cause: error.cause })
  }
}

export function failure(what: string, why: string): string {
  return `${what}: ${why}. Enable debug logging for additional detail.`
}

/** Unwraps a per-partition result. */
export async function valueOf<T>(outcome: T | Error | undefined): Promise<T> {
  if (outcome instanceof Error) throw outcome
  if (outcome === undefined)
    throw new ToolError('the response does not include the requested partition')
  return outcome
}
