// Hides from avsc the names that Java accepts and avsc does not. avsc reads `a.string` as a primitive
// type, and finds `toString` in the objects that it uses as sets. An invalid name is left as it is,
// for avsc to reject.
import { PRIMITIVES } from './avro-type.ts'
import { avsc } from './avsc.ts'

const PREFIX = '__hex'
const ESCAPED = /\b__hex((?:[\da-f]{4})*)\b/g
const NAMESPACE = /^(?:[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*)?$/
const RESERVED = new Set([...PRIMITIVES, ...Object.getOwnPropertyNames(Object.prototype)])

export function escapeName(name: string): string {
  const needsEscape = RESERVED.has(name) || (name.startsWith(PREFIX) && avsc().isValidName(name))
  return needsEscape ? toHex(name) : name
}

/** With `allowsInvalid`, any namespace becomes a valid one. */
export function escapeNamespace(namespace: string, allowsInvalid: boolean): string {
  const isValid = NAMESPACE.test(namespace)
  return (isValid ? namespace.includes(PREFIX) : allowsInvalid) ? toHex(namespace) : namespace
}

/** Restores the names in a full name or in a message. */
export function unescapeNames(text: string): string {
  return text.replace(ESCAPED, (_, hex: string) => Buffer.from(hex, 'hex').toString('utf16le'))
}

function toHex(name: string): string {
  return PREFIX + Buffer.from(name, 'utf16le').toString('hex')
}
