import { randomBytes } from 'node:crypto'
import type { KafketteError } from '../../src/base/errors.ts'
import {
  MAX_SCRAM_ITERATIONS,
  MIN_SCRAM_ITERATIONS,
  saltedPasswordOf,
  SCRAM_MECHANISMS,
  scramKeysOf,
  type ScramMechanism,
} from '../../src/base/scram.ts'
import type { ScramCredential } from '../../fixture/internal.ts'
import { HIDDEN } from '../../src/base/redaction.ts'
import { formatError } from './format-options.ts'

const SALT_BYTES = 20
const KNOWN: ReadonlySet<string> = new Set([
  'name',
  'salt',
  'iterations',
  'password',
  'saltedpassword',
])

/**
 * Parses `SCRAM-SHA-256=[name=alice,password=secret]`. `iterations` and `salt` are optional, and
 * `saltedpassword` may replace `password`. Throws a FORMAT error with Kafka's message, but without the
 * parts that may be a password.
 */
export function scramCredential(text: string): ScramCredential {
  const at = text.indexOf('=')
  if (at < 0) throw formatError(`Failed to find equals sign in SCRAM argument ${HIDDEN}`)
  const mechanism = mechanismOf(text.slice(0, at))
  const fields = parseFields(text.slice(at + 1))
  const name = fields.get('name')
  if (name === undefined) throw formatError("You must supply 'name' to add-scram")
  const saltText = fields.get('salt')
  const salt = saltText === undefined ? randomBytes(SALT_BYTES) : bytesOf('salt', saltText)
  const iterations = iterationsOf(fields.get('iterations'), mechanism)
  const salted = resolveSaltedPassword(fields, { mechanism, salt, iterations })
  const unknown = [...fields.keys()].filter((key) => !KNOWN.has(key)).sort()
  if (unknown.length > 0) throw formatError(`Unknown SCRAM configurations: ${unknown.join(', ')}`)
  return { name, mechanism: mechanism.code, salt, iterations, ...scramKeysOf(mechanism, salted) }
}

function mechanismOf(name: string): ScramMechanism {
  const found = SCRAM_MECHANISMS.find((mechanism) => mechanism.name === name)
  if (found === undefined) throw formatError(`The add-scram mechanism ${name} is not supported.`)
  return found
}

/** Parses `[key=value,key="value"]`. The last duplicate wins, and values cannot contain commas. */
function parseFields(text: string): ReadonlyMap<string, string> {
  for (const [bracket, isPresent, where] of [
    ['[', text.startsWith('['), 'start'],
    [']', text.endsWith(']'), 'end'],
  ] as const) {
    if (!isPresent) throw formatError(`Expected configuration string to ${where} with ${bracket}`)
  }
  const entries = text
    .slice(1, -1)
    .replace(/(?<=.),+$/, '')
    .split(',')
  return new Map(
    entries.map((entry) => {
      const at = entry.indexOf('=')
      if (at < 0) throw formatError(`No equals sign found in SCRAM component: ${HIDDEN}`)
      return [entry.slice(0, at), entry.slice(at + 1).replace(/^"(.*)"$/s, '$1')] as const
    }),
  )
}

function iterationsOf(text: string | undefined, { name }: ScramMechanism): number {
  if (text === undefined) return MIN_SCRAM_ITERATIONS
  if (!/^[+-]?\d+$/.test(text)) throw formatError(`Failed to parse iterations count: ${text}`)
  const iterations = Number(text)
  const outOfRange = (bound: string): KafketteError =>
    formatError(
      `The 'iterations' value must be ${bound} for add-scram using ${name.replaceAll('-', '_')}`,
    )
  if (iterations < MIN_SCRAM_ITERATIONS) throw outOfRange(`>= ${MIN_SCRAM_ITERATIONS}`)
  if (iterations > MAX_SCRAM_ITERATIONS) throw outOfRange(`<= ${MAX_SCRAM_ITERATIONS}`)
  return iterations
}

interface Derivation {
  readonly mechanism: ScramMechanism
  readonly salt: Buffer
  readonly iterations: number
}

function resolveSaltedPassword(
  fields: ReadonlyMap<string, string>,
  { mechanism, salt, iterations }: Derivation,
): Buffer {
  const password = fields.get('password')
  if (password === '') throw formatError('Empty key')
  if (password !== undefined) {
    return saltedPasswordOf(mechanism, password, salt, iterations)
  }
  const salted = fields.get('saltedpassword')
  if (salted === undefined) {
    throw formatError("You must supply one of 'password' or 'saltedpassword' to add-scram")
  }
  if (!fields.has('salt')) {
    throw formatError("You must supply 'salt' with 'saltedpassword' to add-scram")
  }
  return bytesOf('saltedPassword', salted)
}

function bytesOf(what: string, text: string): Buffer {
  const isBase64 = /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}(?:==)?|[A-Za-z0-9+/]{3}=?)?$/
  if (!isBase64.test(text))
    throw formatError(`Failed to decode given ${what}: ${what === 'salt' ? text : HIDDEN}`)
  return Buffer.from(text, 'base64')
}
