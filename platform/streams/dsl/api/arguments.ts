// Checks of the DSL's arguments for JavaScript callers, and of what their callbacks return.
import { ConfigError } from '../../../../src/base/errors.ts'
import { checkOptionNames } from '../../../../src/base/option-checks.ts'
import { notSynchronous, TopologyError } from '../../api/errors.ts'
import { checkSerde } from '../../serdes/serde-option.ts'
import { describeValue } from '../../serdes/value-checks.ts'
import { checkName } from '../../topology/topology-graph.ts'

/** A user's function. Its result is never a promise or undefined. */
export type Callback = (...args: unknown[]) => unknown

/** Checks the option names, and the values of all serde and name options. */
export function checkOptions(operator: string, options: unknown, known: readonly string[]): void {
  if (typeof options !== 'object' || options === null || Array.isArray(options)) {
    throw new ConfigError(
      `The options of ${operator} must be an object with any of ${known.join(', ')}, not ${describeValue(options)}`,
    )
  }
  checkOptionNames(`of ${operator}`, options, known)
  for (const [name, value] of Object.entries(options)) {
    if (value === undefined) continue
    if (name.endsWith('Serde')) checkSerde(`Option "${name}" of ${operator}`, value)
    if (name === 'name' || name === 'storeName') checkName(operator, value as string)
  }
}

/** `role` names the argument in errors, for example "predicate of filter()". */
export function checkFunction(role: string, callback: unknown): Callback {
  if (typeof callback === 'function') return callback as Callback
  throw new TopologyError(`The ${role} must be a function, not ${describeValue(callback)}`)
}

/** Requires a synchronous function. `alternative` is the operator that accepts an asynchronous one. */
export function checkCallback(role: string, callback: unknown, alternative?: string): Callback {
  const call = checkFunction(role, callback)
  if (Object.prototype.toString.call(call).startsWith('[object Async')) {
    throw notSynchronous(`The ${role} is async`, alternative)
  }
  return (...args) => checkResult(role, call(...args), alternative)
}

/** Rejects a promise, and converts undefined to null. */
function checkResult(role: string, result: unknown, alternative?: string): unknown {
  if (typeof result !== 'object' || result === null) return result ?? null
  const { then } = result as Partial<PromiseLike<unknown>>
  if (typeof then !== 'function') return result
  // An unhandled rejection would end the process before the error below is reported.
  then.call(result, undefined, () => {})
  throw notSynchronous(`The ${role} returned a promise`, alternative)
}

/** Checks an element of an array that a callback returned. */
export function checkElement(role: string, element: unknown): unknown {
  return checkResult(
    role,
    element,
    'an asynchronous operator such as mapAsync(), and await every element of its result',
  )
}

export function checkPair(role: string, result: unknown): readonly [unknown, unknown] {
  if (Array.isArray(result) && result.length === 2) {
    checkElement(role, result[0])
    checkElement(role, result[1])
    return result as [unknown, unknown]
  }
  checkElement(role, result)
  throw new TypeError(`The ${role} must return [key, value], not ${describeValue(result)}`)
}

/** A string is rejected, because one record per character is rarely what was meant. */
export function checkIterable(role: string, result: unknown): Iterable<unknown> {
  if (typeof result === 'object' && result !== null && Symbol.iterator in result) {
    return result as Iterable<unknown>
  }
  throw new TypeError(
    `The ${role} must return an array or another iterable, not ${describeValue(result)}`,
  )
}

/** A custom serde or processor may produce undefined, which also means null. */
export function isNull(value: unknown): value is null | undefined {
  return value === null || value === undefined
}
