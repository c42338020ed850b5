import * as v from 'valibot'
import { invariantName, withInvariantCodes } from '../invariants.ts'
import { ConfigError, messageOf } from '../../../src/base/errors.ts'
import { isObject } from '../../../src/base/is-object.ts'
import { kindOfName } from '../../../failures/faults/index.ts'
import type { Plan } from './plan.ts'
import { assertValid, object, oneOf, string } from '../../../src/base/value-schema.ts'
import { validatePlan } from './validate-plan.ts'

const FORMAT = 'kafkette-schedule'
const VERSION = 1

export interface ScheduleExpectation {
  readonly verdict: string
  /** The violated invariant, or null. The file has its code. */
  readonly invariant: string | null
}

export interface ScheduleFile {
  readonly plan: Plan
  readonly expect: ScheduleExpectation
}

const fileSchema = object({
  format: oneOf([FORMAT]),
  version: oneOf([VERSION]),
  plan: v.unknown(),
  expect: object({
    verdict: oneOf(['pass', 'fail', 'stuck', 'unavailable', 'harness-error']),
    invariant: v.nullable(string),
  }),
})

/** Returns canonical JSON, which does not depend on the order in which fields were added. */
export function printSchedule({ plan, expect }: ScheduleFile): string {
  return `${JSON.stringify(sorted({ format: FORMAT, version: VERSION, plan, expect }), withInvariantCodes, 2)}\n`
}

/** Accepts faults by name or by stored kind. Throws a one-line `ConfigError` for invalid input. */
export function parseSchedule(text: string): ScheduleFile {
  let file: unknown
  try {
    // Some Windows editors write a byte order mark.
    file = JSON.parse(text.replace(/^\uFEFF/, ''))
  } catch (error) {
    throw new ConfigError(`schedule: invalid JSON (${messageOf(error).replaceAll(/\s+/g, ' ')})`)
  }
  assertValid(fileSchema, file, 'schedule')
  const { plan, expect } = file
  const faults = isObject(plan) && Array.isArray(plan['faults']) ? plan['faults'] : []
  for (const fault of faults.filter(isObject)) {
    fault['kind'] = kindOfName(fault['kind']) ?? fault['kind']
  }
  const invariant = expect.invariant && invariantName(expect.invariant)
  return { plan: validatePlan(plan), expect: { ...expect, invariant } }
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted)
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).filter(([, each]) => each !== undefined)
  entries.sort(([left], [right]) => orderOf(left) - orderOf(right) || (left < right ? -1 : 1))
  return Object.fromEntries(entries.map(([name, each]) => [name, sorted(each)]))
}

/** These fields are written first. All others follow in code unit order. */
const FIRST = [
  'format',
  'version',
  'expect',
  'name',
  'seed',
  'profile',
  'kind',
  'atMs',
  'target',
  'untilMs',
  'faults',
  'cluster',
  'topics',
  'workload',
]

function orderOf(name: string): number {
  const index = FIRST.indexOf(name)
  return index === -1 ? FIRST.length : index
}
