import {
  ConfigError,
  isError,
  KafketteError,
  messageOf,
  TimeoutError,
  TlsError,
} from '../../../src/base/errors.ts'
import { exceptionClassOf } from '../../../src/client/exception-classes.ts'
import { KafkaError } from '../../../src/client/kafka-error.ts'
import { ConnectError, DataError, RetriableConnectError } from '../../api/errors.ts'

const MAX_CAUSES = 10

/** Formats the `trace` of a failed connector or task. */
export type TraceOf = (error: unknown) => string

/** One line per cause, without stack frames, so that simulated runs match on every machine. */
export function causesOf(error: unknown): string {
  return chainOf(error).map(lineOf).join('\nCaused by: ')
}

/** The error's message, followed by each cause that it does not already quote. */
export function describeFailure(error: unknown): string {
  return chainOf(error)
    .map(messageOf)
    .reduce((text, cause) =>
      text.includes(cause) ? text : `${text.replace(/[:.] ?$/, '')}: ${cause}`,
    )
}

/** The error and its causes, with stack frames. */
export function stacksOf(error: unknown): string {
  return chainOf(error).map(stackOf).join('\nCaused by: ')
}

/** Returns the equivalent Java exception class, which scripts match on, or the error's name. */
export function javaClassOf(error: unknown): string {
  if (error instanceof KafkaError || error instanceof TlsError) return exceptionClassOf(error.code)
  if (error instanceof DataError) return 'org.apache.kafka.connect.errors.DataException'
  if (error instanceof RetriableConnectError) {
    return 'org.apache.kafka.connect.errors.RetriableException'
  }
  if (error instanceof ConnectError) return 'org.apache.kafka.connect.errors.ConnectException'
  if (error instanceof ConfigError) return 'org.apache.kafka.common.config.ConfigException'
  if (error instanceof TimeoutError) return 'org.apache.kafka.common.errors.TimeoutException'
  if (error instanceof KafketteError) return 'org.apache.kafka.common.KafkaException'
  return isError(error) ? error.name : typeof error
}

function chainOf(error: unknown): readonly unknown[] {
  const chain = [error]
  let cause = isError(error) ? error.cause : undefined
  while (cause !== undefined && chain.length < MAX_CAUSES) {
    chain.push(cause)
    cause = isError(cause) ? cause.cause : undefined
  }
  return chain
}

function lineOf(error: unknown): string {
  return `${javaClassOf(error)}: ${messageOf(error)}`
}

/** Uses Java's format: the class and message, then one tab-indented line per frame. */
function stackOf(error: unknown): string {
  const frames = isError(error) ? (error.stack ?? '').split(/\n[ \t]+(?=at )/).slice(1) : []
  return [lineOf(error), ...frames].join('\n\t')
}
