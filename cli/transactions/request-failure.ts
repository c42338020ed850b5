import { KafkaError } from '../../src/client/index.ts'
import { isFromCluster, ToolError } from '../tool-errors.ts'

/**
 * Names what could not be done, as kafka-transactions.sh does. `reasonOf` is what Kafka's admin client says for an error
 * instead of the error's own message.
 */
export async function orFail<T>(
  what: string,
  answer: Promise<T>,
  reasonOf: (error: KafkaError) => string = ({ message }) => message,
): Promise<T> {
  try {
    return await answer
  } catch (error) {
    if (!isFromCluster(error)) throw error
    const why = error instanceof KafkaError ? reasonOf(error) : error.message
    throw new ToolError(failure(what, why), undefined, { cause: error.cause })
  }
}

/** For properties that cannot be read. */
export function failure(what: string, why: string): string {
  return `${what}: ${why}. Enable debug logging for additional detail.`
}

/** The value of a partition's outcome. */
export async function valueOf<T>(outcome: T | Error | undefined): Promise<T> {
  if (outcome instanceof Error) throw outcome
  if (outcome === undefined) throw new ToolError('the answer leaves out what was asked about')
  return outcome
}
