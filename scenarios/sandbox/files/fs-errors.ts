// Errors in the form that `node:fs` gives them.
import { inspect } from 'node:util'
import { codedError, SYSTEM_ERRORS } from '../coded-errors.ts'

/** The system call that an error names, with the paths as the service wrote them. */
export interface SystemCall {
  readonly syscall: string
  readonly path?: string
  readonly dest?: string
}

export function systemError(code: string, call: SystemCall): Error {
  const known = SYSTEM_ERRORS.get(code)

  const path = call.path === undefined ? '' : ` '${call.path}'`
  const dest = call.dest === undefined ? '' : ` -> '${call.dest}'`
  const error = new Error(`${code}: ${known?.text}, ${call.syscall}${path}${dest}`)
  return Object.assign(error, { errno: known?.errno, code }, call)
}

export function invalidType(name: string, expected: string, value: unknown): Error {
  const message = `The "${name}" argument must be ${expected}. Received ${inspect(value)}`
  return codedError('ERR_INVALID_ARG_TYPE', message, TypeError)
}

export function invalidValue(name: string, value: unknown): Error {
  const message = `The argument '${name}' is invalid. Received ${inspect(value)}`
  return codedError('ERR_INVALID_ARG_VALUE', message, TypeError)
}

export function isSystemError(error: unknown): error is Error & { code: string } {
  return error instanceof Error && 'syscall' in error
}
