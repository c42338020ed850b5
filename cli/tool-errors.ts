import { KafketteError, TimeoutError, TlsError } from '../src/base/errors.ts'
import { nearestName } from '../src/base/nearest-name.ts'
import { exceptionClassOf } from '../src/client/exception-classes.ts'
import { KafkaError } from '../src/client/index.ts'

/** A command line that cannot be parsed. The message matches Kafka's. */
export class OptionError extends KafketteError {
  /** A spelling suggestion. */
  readonly hint: string | null

  constructor(message: string, hint: string | null = null) {
    super('OPTION', message)
    this.hint = hint
  }
}

/** Suggests the closest name for a typo, or returns null if none is close. */
export function nearestHint(input: string, names: Iterable<string>): string | null {
  const nearest = nearestName(input, names)
  return nearest === null ? null : `Did you mean: ${nearest}?`
}

/** An invalid combination of options. The tool prints the message and its help, and exits 1. */
export class UsageError extends KafketteError {
  constructor(message: string) {
    super('USAGE', message)
  }
}

/** A tool's own failure. `javaClass` is the exception that Kafka's tool would throw. */
export class ToolError extends KafketteError {
  readonly javaClass: string

  constructor(
    message: string,
    javaClass = 'java.lang.IllegalArgumentException',
    options?: { readonly cause?: unknown },
  ) {
    super('TOOL', message, options)
    this.javaClass = javaClass
  }
}

type ClusterError = KafkaError | TimeoutError | TlsError

/** True for an error response, a timeout or a TLS failure, as opposed to the tool's own errors. */
export function isFromCluster(error: unknown): error is ClusterError {
  return error instanceof KafkaError || error instanceof TimeoutError || error instanceof TlsError
}

/** `class: message`, as Java prints the cause of a failed request. */
export function causeText(error: ClusterError): string {
  return `${exceptionClassOf(error.code)}: ${error.message}`
}

/** Kafka's tools wrap a failed request in an ExecutionException, which adds the class name. */
export function executionMessage(error: Error): string {
  return isFromCluster(error) ? causeText(error) : error.message
}

/** Gives a timeout the message of Kafka's admin client, and keeps the original as its cause. */
export async function withCallName<T>(call: string, response: Promise<T>): Promise<T> {
  try {
    return await response
  } catch (error) {
    if (!(error instanceof TimeoutError)) throw error
    const timeout = new TimeoutError(`Timed out waiting for a node assignment. Call: ${call}`)
    timeout.cause = error
    throw timeout
  }
}
