import { ErrorCode } from './error-codes.ts'
import { isArray, isInVersions } from './field.ts'
import type { Api, Field, Input, MessageSchema } from './schema.ts'
import type { Struct } from './topic-layout.ts'

/** The name of a Kafka protocol error. */
export type ErrorName = Exclude<keyof typeof ErrorCode, 'NONE'>

export const ERROR_CODE = /^(partition|acknowledge)?errorCode$/i
/** Matches the fields that identify an element. Other fields may share a name by coincidence. */
const KEY = /(id|name|index|type|key)$/i
/** Field names that requests and responses use interchangeably. */
const SYNONYMS = [
  ['name', 'topic', 'topicName'],
  ['partition', 'partitionIndex', 'index', 'partitionId'],
]
/** APIs that report errors per topic or partition, and only session errors at the top level. */
const NESTED_ERROR_APIS = new Set(['Fetch', 'ShareFetch', 'ShareAcknowledge', 'Metadata'])
const SESSION_ERRORS = /SESSION/

/**
 * Builds a response that fails an entire request, like Java's `getErrorResponse`. Every error code
 * field is set, for each group, topic and partition in the request. Other fields keep their
 * defaults.
 */
export function errorResponse<Req, Res>(
  api: Api<Req, Res>,
  version: number,
  request: Req,
  error: { readonly code: number; readonly name: string },
): Input<Res> {
  const { fields } = api.response
  const isNested = NESTED_ERROR_APIS.has(api.name) && !SESSION_ERRORS.test(error.name)
  const builder = new ErrorResponseBuilder(version, error.code)
  const response = builder.struct(
    isNested ? fields.filter(({ name }) => !ERROR_CODE.test(name)) : fields,
    api.request.fields,
    request as Struct,
  )
  return response as Input<Res>
}

class ErrorResponseBuilder {
  readonly #version: number
  readonly #code: number

  constructor(version: number, code: number) {
    this.#version = version
    this.#code = code
  }

  /** Builds one level of the response from the corresponding level of the request. */
  struct(fields: readonly Field[], requested: readonly Field[], value: Struct): Struct {
    const response: Record<string, unknown> = {}
    for (const field of fields) {
      if (field.versions !== undefined && !isInVersions(field.versions, this.#version)) continue
      if (ERROR_CODE.test(field.name)) response[field.name] = this.#code
      else if (isArray(field) && hasErrorCode(field)) {
        response[field.name] = this.#elements(field, requested, value)
      }
    }
    return response
  }

  #elements(field: Field, requested: readonly Field[], value: Struct): readonly Struct[] {
    const lists = requested.filter((each) => isArray(each) && !isEmpty(value[each.name]))
    const list = lists.find(({ name }) => name === field.name) ?? lists[0]
    if (list === undefined) return []
    const { fields = [] } = field
    return (value[list.name] as readonly unknown[]).map((element) => {
      if (list.fields === undefined)
        return { ...keyOf(fields, element), ...this.struct(fields, [], {}) }
      const struct = element as Struct
      return {
        ...keysOf(fields, struct, this.#version),
        ...this.struct(fields, list.fields, struct),
      }
    })
  }
}

/** Copies the fields that identify the group, topic or partition. */
function keysOf(fields: readonly Field[], requested: Struct, version: number): Struct {
  const keys: Record<string, unknown> = {}
  for (const field of fields) {
    if (isArray(field) || field.fields !== undefined) continue
    const synonyms =
      SYNONYMS.find((names) => names.includes(field.name)) ??
      (KEY.test(field.name) ? [field.name] : [])
    const name = synonyms.find((each) => requested[each] !== undefined)
    if (name === undefined) continue
    // A topic requested by ID has a null name, which not every response version allows.
    if (requested[name] !== null || isInVersions(field.nullable, version)) {
      keys[field.name] = requested[name]
    }
  }
  return keys
}

/** If the request element is a plain number or string, it goes in the first field of that type. */
function keyOf(fields: readonly Field[], element: unknown): Struct {
  const type = typeof element === 'number' ? 'int32' : 'string'
  const field = fields.find((each) => each.type === type && !/message$/i.test(each.name))
  return field === undefined ? {} : { [field.name]: element }
}

export function hasErrorCode({ fields = [] }: Field): boolean {
  return fields.some((field) => ERROR_CODE.test(field.name) || hasErrorCode(field))
}

function isEmpty(list: unknown): boolean {
  return !Array.isArray(list) || list.length === 0
}

type Find = (value: Struct, into: number[]) => void

const NO_CODES: readonly number[] = []

const compiled = new WeakMap<MessageSchema<unknown>, Find>()

/** Returns the distinct non-zero error codes of a response, in order of appearance. */
export function errorCodesIn(schema: MessageSchema<unknown>, response: unknown): readonly number[] {
  let find = compiled.get(schema)
  if (find === undefined) {
    find = finder(schema.fields)
    compiled.set(schema, find)
  }
  const codes: number[] = []
  find(response as Struct, codes)
  return codes.length === 0 ? NO_CODES : codes
}

function finder(fields: readonly Field[]): Find {
  const own = fields.filter(({ name }) => ERROR_CODE.test(name)).map(({ name }) => name)
  const lists = fields
    .filter((field) => isArray(field) && hasErrorCode(field))
    .map((field) => ({ name: field.name, find: finder(field.fields ?? []) }))
  return (value, into) => {
    for (const name of own) {
      const code = value[name] as number | undefined
      if (code !== undefined && code !== 0 && !into.includes(code)) into.push(code)
    }
    for (const { name, find } of lists) {
      for (const element of (value[name] as readonly Struct[] | null | undefined) ?? []) {
        find(element, into)
      }
    }
  }
}

/**
 * Whether a response contains NOT_CONTROLLER at any level, as found by Kafka's `errorCounts`. If
 * so, the request must be retried on the new active controller.
 */
export function hasNotControllerError(response: unknown): boolean {
  if (typeof response !== 'object' || response === null || Buffer.isBuffer(response)) return false
  if (Array.isArray(response)) return response.some(hasNotControllerError)
  const hasCode = 'errorCode' in response && response.errorCode === ErrorCode.NOT_CONTROLLER
  return hasCode || Object.values(response).some(hasNotControllerError)
}
