// The filters of the routes that list or prune objects.
import type { FastifyRequest } from 'fastify'
import * as v from 'valibot'
import { ConfigError } from '../../src/base/errors.ts'
import { PatternError } from '../../src/base/patterns/pattern-error.ts'
import { compileRe2 } from '../../src/base/patterns/re2.ts'
import { warn } from './parameters.ts'
import { parameter, parse, timeOf } from './requests.ts'

const GIVEN = v.record(
  v.string(),
  v.union([v.array(v.string()), v.record(v.string(), v.boolean())]),
)

/** By filter name, returns the test for one of the filter's values. It throws for an invalid one. */
export type Filters<T> = Readonly<
  Record<string, (value: string, request: FastifyRequest) => (object: T) => boolean>
>

/** The values of each filter that has any. Throws `ConfigError`. */
export function filtersOf(request: FastifyRequest): Map<string, string[]> {
  const given = Object.entries(parse('filters', parameter(request, 'filters'), GIVEN))
  const lists = given.map(
    ([name, list]) => [name, Array.isArray(list) ? list : Object.keys(list)] as const,
  )
  return new Map(lists.filter(([, values]) => values.length > 0))
}

/** An object must have every label, and one of the values of each other filter. Throws `ConfigError`. */
export function matcherOf<T>(request: FastifyRequest, filters: Filters<T>): (object: T) => boolean {
  const groups = [...filtersOf(request)].flatMap(([name, values]) => {
    const testOf = Object.hasOwn(filters, name) ? filters[name] : undefined
    if (testOf === undefined)
      throw new ConfigError(`Kafkette does not support the filter "${name}"`)

    const tests = values.map((value) => testOf(value, request))
    return name === 'label' ? tests.map((test) => [test]) : [tests]
  })
  return (object) => groups.every((tests) => tests.some((test) => test(object)))
}

/** A value is `name` or `name=value`. */
export function labelFilters<T>(
  labelsOf: (object: T) => Readonly<Record<string, string>>,
): Filters<T> {
  const has = (object: T, filter: string): boolean => {
    const [name = '', value] = filter.split(/=(.*)/s)
    const labels = labelsOf(object)
    return Object.hasOwn(labels, name) && (value === undefined || labels[name] === value)
  }
  return {
    label: (value) => (object) => has(object, value),
    'label!': (value) => (object) => !has(object, value),
  }
}

/** As in Docker, a value is an RE2 pattern, which takes linear time. An invalid one matches nothing. */
export function nameFilter<T>(namesOf: (object: T) => readonly string[]): Filters<T>[string] {
  return (value, request) => {
    const pattern = compileRe2(value)
    if (!(pattern instanceof PatternError))
      return (object) => namesOf(object).some((name) => pattern.test(name))

    warn(request, `the name filter "${value}" matches nothing: ${pattern.message}`)
    return () => false
  }
}

export function untilFilter<T extends { readonly createdAt: Date }>(
  value: string,
): (object: T) => boolean {
  const untilMs = timeOf(value) ?? 0
  return ({ createdAt }) => createdAt.getTime() <= untilMs
}

/** `reference` may leave out the tag. */
export function isImage(image: string | null | undefined, reference: string): boolean {
  return `${image}:`.startsWith(`${reference}:`)
}
