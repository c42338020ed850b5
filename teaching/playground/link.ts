// A link is the JSON of a `RunSpec` in base64url.
import * as v from 'valibot'
import type { Action, Setup } from '../model/playground.ts'
import {
  array,
  assertValid,
  byKind,
  expected,
  integer,
  object,
  plainObject,
  string,
} from '../../src/base/value-schema.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { SANDBOX_ACTIONS } from './sandbox/action-schema.ts'

export const MAX_LINK_LENGTH = 64_000
export const MAX_ACTIONS = 500
/** One day. */
export const MAX_TIME_US = 86_400_000_000
const MAX_TEXT_LENGTH = 200
const FORMAT = 1

/** Everything on which a run depends. */
export interface RunSpec {
  readonly setup: Setup
  readonly seed: number
  /** In time order. An action follows every event of its microsecond. */
  readonly actions: readonly TimedAction[]
  /** The start of the trace hash at the last action, or else when the run was prepared. */
  readonly check?: string
}

export type TimedAction = readonly [atUs: number, action: Action]

const text = v.pipe(
  string,
  v.maxLength(MAX_TEXT_LENGTH, expected(`at most ${MAX_TEXT_LENGTH} characters`)),
)

const SETUPS = [
  object({ kind: v.literal('welcome') }),
  object({ kind: v.literal('sandbox') }),
  object({ kind: v.literal('challenge'), name: text }),
  object({ kind: v.literal('scenario'), name: text }),
  object({
    kind: v.literal('lesson'),
    name: text,
    settings: v.optional(v.pipe(plainObject, v.record(text, text))),
  }),
] as const

const ACTIONS = [
  object({ kind: v.literal('predict'), choice: integer(0, 100) }),
  object({ kind: v.literal('next-round') }),
  ...SANDBOX_ACTIONS,
] as const

const actionSchema = byKind(
  ACTIONS,
  ACTIONS.map(({ entries }) => entries.kind.literal),
)

const specEntries = {
  setup: byKind(
    SETUPS,
    SETUPS.map(({ entries }) => entries.kind.literal),
  ),
  seed: integer(0),
  actions: v.pipe(
    array(v.strictTuple([integer(0, MAX_TIME_US), actionSchema], expected('a time and an action'))),
    v.maxLength(MAX_ACTIONS, `expected at most ${MAX_ACTIONS} actions`),
    v.check(
      (actions) => actions.every(([atUs], index) => atUs >= (actions[index - 1]?.[0] ?? 0)),
      'expected the actions in time order',
    ),
  ),
  check: v.optional(text),
}

const linkSchema = object({
  format: v.literal(FORMAT, expected(`format ${FORMAT}`)),
  ...specEntries,
})

export function encodeLink(spec: RunSpec): string {
  return Buffer.from(JSON.stringify({ format: FORMAT, ...spec })).toString('base64url')
}

/** Throws `ConfigError` if the link is malformed or too long. */
export function decodeLink(link: string): RunSpec {
  if (link.length > MAX_LINK_LENGTH) {
    throw new ConfigError(`The link has ${link.length} characters; the limit is ${MAX_LINK_LENGTH}`)
  }
  const parsed = parseLink(link)
  try {
    assertValid(linkSchema, parsed, 'link')
  } catch (error) {
    throw new ConfigError(`The link is invalid: ${messageOf(error)}`)
  }
  const { format: _, ...spec } = parsed
  return spec
}

/** Throws `ConfigError` unless a link could hold the run. */
export function assertLinkable(spec: RunSpec): void {
  assertValid(object(specEntries), { ...spec, actions: [] }, 'run')
  const last = spec.actions.at(-1)
  if (last !== undefined) assertValid(actionSchema, last[1], 'action')
  if (spec.actions.length > MAX_ACTIONS || encodeLink(spec).length > MAX_LINK_LENGTH) {
    throw new ConfigError('A link cannot hold any more actions. Restart the run to continue.')
  }
}

function parseLink(link: string): unknown {
  const damaged = 'The link is damaged. Check that all of it was copied.'
  // Decoding would skip other characters.
  if (!/^[\w-]+$/.test(link)) throw new ConfigError(damaged)
  try {
    return JSON.parse(Buffer.from(link, 'base64url').toString())
  } catch {
    throw new ConfigError(damaged)
  }
}
