import { present } from '../../src/base/assert.ts'
import { KafketteError } from '../../src/base/errors.ts'
import type { Admin } from '../../src/client/index.ts'
import { brokersOf } from '../command-config.ts'
import { explain, type ToolIo } from '../kafka-tool.ts'
import type { ParsedOptions } from '../options/option-parser.ts'
import { withAdmin, type ToolConnection } from '../tool-admin.ts'
import { executionMessage, isFromCluster, ToolError, UsageError } from '../tool-errors.ts'
import type { GroupKind } from './group-names.ts'

const FUTURE_FAILED = 'java.util.concurrent.ExecutionException'
const DEFAULT_REQUEST_TIMEOUT_MS = 30_000

/** Kafka's group tools wrap these exceptions, so the class name precedes the message. */
const WRAPPED = /^(?:java\.(?:nio|io|text|util\.concurrent)|com\.fasterxml)\./

/** May return an exit code other than 0. */
export type GroupAction = (
  admin: Admin,
  options: ParsedOptions,
  io: ToolIo,
) => Promise<number | void>

/**
 * Runs the action whose flag is given, and returns the exit code. Like Kafka's tools, it prints a
 * failure on standard output, and only the streams tool then returns 1. A `UsageError` is rethrown.
 */
export async function groupAction(
  kind: GroupKind,
  options: ParsedOptions,
  io: ToolIo,
  actions: Readonly<Record<string, GroupAction>>,
): Promise<number> {
  const chosen = Object.entries(actions).find(([name]) => options.has(name))
  const [, act] = present(chosen, 'the action of checked options')
  try {
    return (await withAdmin(groupConnection(options), io, (admin) => act(admin, options, io))) ?? 0
  } catch (error) {
    if (error instanceof UsageError || !(error instanceof KafketteError)) throw error
    printGroupError(`Executing ${kind} group command failed due to ${failureText(error)}`, io)
    explain(error, io)
    return kind === 'streams' ? 1 : 0
  }
}

export function printGroupError(message: string, io: ToolIo): void {
  io.out('')
  io.out(`Error: ${message}`)
}

/** Reports a failed request as Java's ExecutionException does: class name, then message. */
export async function withJavaClass<T>(response: Promise<T>): Promise<T> {
  try {
    return await response
  } catch (error) {
    if (!isFromCluster(error)) throw error
    throw new ToolError(executionMessage(error), FUTURE_FAILED, { cause: error.cause })
  }
}

/** Reports a failed request by its message alone, without the Java class name. */
export async function withPlainMessage<T>(response: Promise<T>): Promise<T> {
  try {
    return await response
  } catch (error) {
    if (!isFromCluster(error)) throw error
    throw new ToolError(error.message, undefined, { cause: error.cause })
  }
}

/** `--timeout` limits every request, overriding the properties file. */
function groupConnection(options: ParsedOptions): ToolConnection {
  const { to, servers, properties } = brokersOf(options)
  const timeoutMs = options.number('timeout') ?? DEFAULT_REQUEST_TIMEOUT_MS
  const configuredMs = Number(properties['request.timeout.ms'] ?? DEFAULT_REQUEST_TIMEOUT_MS)
  return {
    to,
    servers,
    properties: {
      ...properties,
      'default.api.timeout.ms': `${timeoutMs}`,
      'request.timeout.ms': `${Math.min(configuredMs, timeoutMs)}`,
    },
  }
}

function failureText(error: KafketteError): string {
  if (error instanceof ToolError && WRAPPED.test(error.javaClass)) {
    return `${error.javaClass}: ${error.message}`
  }
  return executionMessage(error)
}
