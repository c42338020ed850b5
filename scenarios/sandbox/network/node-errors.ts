// Errors with the codes and properties that Node's network modules give them.
import type { AddressInfo } from 'node:net'
import { inspect } from 'node:util'
import { socketCodeOf } from '../../../src/base/errors.ts'
import { codedError, SYSTEM_ERRORS } from '../coded-errors.ts'

export function systemError(syscall: string, code: string, target?: AddressInfo): Error {
  const known = SYSTEM_ERRORS.get(code)
  const fields = { errno: known?.errno, code, syscall }
  if (target === undefined) return Object.assign(new Error(`${syscall} ${code}`), fields)

  const { address, port } = target
  const reason = syscall === 'listen' ? `${code}: ${known?.text}` : code
  return Object.assign(new Error(`${syscall} ${reason} ${address}:${port}`), fields, {
    address,
    port,
  })
}

export function systemCodeOf(error: Error | null, fallback: string): string {
  const code = socketCodeOf(error) ?? /\bE[A-Z]+\b/.exec(error?.message ?? '')?.[0] ?? fallback
  return SYSTEM_ERRORS.has(code) ? code : fallback
}

export function parsePort(value: unknown): number {
  const isNumeric = typeof value === 'number' || (typeof value === 'string' && value.trim() !== '')
  const port = isNumeric ? Number(value) : NaN
  if (Number.isInteger(port) && port >= 0 && port <= 0xffff) return port

  const message = `Expected a port from 0 to 65535, but got ${inspect(value)}`
  throw codedError('ERR_SOCKET_BAD_PORT', message, RangeError)
}

export function checkTimeout(value: unknown): void {
  if (typeof value === 'number' && value >= 0 && value < Infinity) return

  const message = `Expected a finite timeout of at least 0 ms, but got ${inspect(value)}`
  throw typeof value === 'number'
    ? codedError('ERR_OUT_OF_RANGE', message, RangeError)
    : codedError('ERR_INVALID_ARG_TYPE', message, TypeError)
}
