import { KafketteError } from '../../src/base/errors.ts'
import type { Admin } from '../../src/client/index.ts'
import { readProperties } from '../command-config.ts'
import { explain, type ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { openAdmin, useAdmin, type Connection } from '../tool-admin.ts'
import { executionMessage, isFromCluster, ToolError, UsageError } from '../tool-errors.ts'

const FUTURE_FAILED = 'java.util.concurrent.ExecutionException'
const DEFAULT_REQUEST_TIMEOUT_MS = 30_000

/** Java exceptions that Kafka's tools for groups wrap into another, so that the class stands before the message. */
const WRAPPED = /^(?:java\.(?:nio|io|text|util\.concurrent)|com\.fasterxml)\./

/**
 * Carries out one action of a tool for groups and gives its exit code. A failure is told on standard output and ends
 * with 0 all the same: that is what Kafka's tools do. Only a wrong command line is a `UsageError`.
 */
export async function groupAction(
  kind: 'consumer' | 'share',
  options: ParsedOptions,
  io: ToolIo,
  action: (admin: Admin) => Promise<number>,
): Promise<number> {
  try {
    const connection = groupConnection(options)
    return await useAdmin(await openAdmin(connection, io.err), connection, action)
  } catch (error) {
    if (error instanceof UsageError || !(error instanceof KafketteError)) throw error
    tellError(`Executing ${kind} group command failed due to ${failureText(error)}`, io)
    explain(error, io)
    return 0
  }
}

/** An error line of Kafka's tools for groups. */
export function tellError(message: string, io: ToolIo): void {
  io.out('')
  io.out(`Error: ${message}`)
}

/** A failed request whose exception Kafka's tools wrap once more. */
export async function wrapped<T>(answer: Promise<T>): Promise<T> {
  try {
    return await answer
  } catch (error) {
    if (!isFromCluster(error)) throw error
    throw new ToolError(executionMessage(error), FUTURE_FAILED, { cause: error.cause })
  }
}

/** A failed request that Kafka's tools tell by its message alone. */
export async function bare<T>(answer: Promise<T>): Promise<T> {
  try {
    return await answer
  } catch (error) {
    if (!isFromCluster(error)) throw error
    throw new ToolError(error.message, undefined, { cause: error.cause })
  }
}

/** `--timeout` is the limit of every request, whatever the properties say. */
function groupConnection(options: ParsedOptions): Connection {
  const file = options.value('command-config')
  const properties = file === null ? {} : readProperties(file)
  const timeoutMs = options.number('timeout') ?? DEFAULT_REQUEST_TIMEOUT_MS
  const given = Number(properties['request.timeout.ms'] ?? DEFAULT_REQUEST_TIMEOUT_MS)
  return {
    to: 'brokers',
    servers: options.value('bootstrap-server') ?? '',
    properties: {
      ...properties,
      'default.api.timeout.ms': `${timeoutMs}`,
      'request.timeout.ms': `${Math.min(given, timeoutMs)}`,
    },
  }
}

function failureText(error: KafketteError): string {
  if (error instanceof ToolError && WRAPPED.test(error.javaClass)) {
    return `${error.javaClass}: ${error.message}`
  }
  return executionMessage(error)
}
