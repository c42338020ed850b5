import type { KafketteErrorCode } from './code-table.ts'

/** One of Kafkette's codes, the name of a Kafka protocol error, or a program's own code. */
type AnyErrorCode = KafketteErrorCode | (string & {})

/** The base class of Kafkette's errors. `code` is stable; messages may change between releases. */
export class KafketteError extends Error {
  readonly code: AnyErrorCode

  constructor(code: AnyErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(message, options)
    this.code = code
    this.name = new.target.name
  }
}

export function hasErrorCode(error: unknown, ...codes: readonly AnyErrorCode[]): boolean {
  return error instanceof KafketteError && codes.includes(error.code)
}

/** Resolves to null if the request fails with one of these codes. */
export function nullOnError<T>(request: Promise<T>, ...codes: AnyErrorCode[]): Promise<T | null> {
  return request.catch((error: unknown) => {
    if (hasErrorCode(error, ...codes)) return null
    throw error
  })
}

/** Bytes that violate the Kafka protocol: oversized, truncated or invalid. Code: `WIRE`. */
export class WireError extends KafketteError {
  constructor(message: string) {
    super('WIRE', message)
  }
}

/** The peer uses another security protocol than this end of the connection. */
export class SecurityProtocolError extends WireError {}

export type DiskErrorCode = 'EIO' | 'ENOSPC' | 'ENOENT' | 'EACCES' | 'EBADF'

/** A failed disk operation. The code is a POSIX error name such as `ENOSPC`. */
export class DiskError extends KafketteError {
  declare readonly code: DiskErrorCode

  // oxlint-disable-next-line no-useless-constructor -- it narrows the code
  constructor(code: DiskErrorCode, message: string, options?: { readonly cause?: unknown }) {
    super(code, message, options)
  }
}

/** Stored data is corrupt, and repairing it would lose committed data. Code: `CORRUPTION`. */
export class CorruptionError extends KafketteError {
  constructor(message: string) {
    super('CORRUPTION', message)
  }
}

/** The leader lacks records that this node knows are committed; truncating would destroy them. */
export class CommittedLossError extends KafketteError {
  constructor(message: string) {
    super('COMMITTED_LOSS', message)
  }
}

/**
 * Why a setting is rejected.
 *
 * - `wrong-type`: the text cannot be parsed as the setting's type.
 * - `unknown-choice`: the value is not one of the setting's choices.
 * - `unsupported`: Kafkette does not implement it, but Apache Kafka or the Java plugin may.
 * - `missing-file`, `unreadable-file`: it refers to a file that is not available on this machine.
 */
export type ConfigProblemKind =
  | 'wrong-type'
  | 'unknown-choice'
  | 'unsupported'
  | 'missing-file'
  | 'unreadable-file'

export interface ConfigProblem {
  readonly message: string
  /** Undefined if the setting is invalid for any other reason. */
  readonly kind?: ConfigProblemKind
}

interface ConfigErrorDetails {
  readonly kind?: ConfigProblemKind
  readonly setting?: string
  readonly conflictsWith?: readonly string[]
  readonly ignoredSetting?: string
}

/** An invalid option or configuration property, which the message names. Code: `CONFIG`. */
export class ConfigError extends KafketteError {
  /** Private, so that Node does not print the details after the stack trace. */
  readonly #details: ConfigErrorDetails

  constructor(message: string, details: ConfigErrorDetails = {}) {
    super('CONFIG', message)
    this.#details = details
  }

  /** @internal */
  get kind(): ConfigProblemKind | undefined {
    return this.#details.kind
  }

  /** @internal The name of the rejected setting, if it is known. */
  get setting(): string | undefined {
    return this.#details.setting
  }

  /** @internal The setting, if Kafka would start with it and ignore it. */
  get ignoredSetting(): string | undefined {
    return this.#details.ignoredSetting
  }

  /** @internal The other settings of an invalid combination. */
  get conflictsWith(): readonly string[] {
    return this.#details.conflictsWith ?? []
  }
}

/** A request or a wait timed out. Code: `TIMEOUT`. */
export class TimeoutError extends KafketteError {
  constructor(message: string) {
    super('TIMEOUT', message)
  }
}

/**
 * A connection failed or was closed. Code: `CONNECTION`. The error has no stack trace, which would
 * show only a network callback and is expensive to capture while a broker is down.
 */
export class ConnectionError extends KafketteError {
  readonly #socketCode: string | null

  constructor(
    message: string,
    options?: { readonly cause?: unknown; readonly socketCode?: string },
  ) {
    const limit = Error.stackTraceLimit
    Error.stackTraceLimit = 0
    super('CONNECTION', message, options)
    Error.stackTraceLimit = limit
    this.#socketCode = options?.socketCode ?? socketCodeOf(options?.cause)
  }

  /** @internal See `socketCodeOf`. */
  get socketCode(): string | null {
    return this.#socketCode
  }
}

/** A system error name such as `ECONNREFUSED`, `EOF` if the peer closed the connection, or null. */
export function socketCodeOf(error: unknown): string | null {
  return error instanceof ConnectionError ? error.socketCode : null
}

export function isEndedByPeer(socketCode: string | null): boolean {
  return socketCode === 'EOF' || socketCode === 'ECONNRESET'
}

/** A TLS handshake failed in a way that a retry cannot fix. Code: `SSL_AUTHENTICATION_FAILED`. */
export class TlsError extends KafketteError {
  constructor(message: string, options?: { readonly cause?: unknown }) {
    super('SSL_AUTHENTICATION_FAILED', message, options)
  }
}

/** Also recognizes errors from another realm, such as those thrown by code in a jest test. */
export function isError(value: unknown): value is Error {
  return value instanceof Error || Object.prototype.toString.call(value) === '[object Error]'
}

/** The message of any thrown value. */
export function messageOf(error: unknown): string {
  if (!isError(error)) return String(error)
  // If all addresses of a host fail, Node reports an AggregateError without a message.
  if (error.message === '' && 'errors' in error && Array.isArray(error.errors)) {
    return error.errors.map(messageOf).join('; ')
  }
  return error.message
}

/** Runs `action` and returns the code of the `DiskError` that it throws, or null on success. */
export function catchDiskError(action: () => void): DiskErrorCode | null {
  try {
    action()
    return null
  } catch (error) {
    if (!(error instanceof DiskError)) throw error
    return error.code
  }
}
