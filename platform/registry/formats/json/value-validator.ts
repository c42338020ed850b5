import type { Ajv, AnySchema, ErrorObject, SchemaValidateFunction, ValidateFunction } from 'ajv'
import type { DataValidationCxt } from 'ajv/dist/types/index.js'
import { ExactNumber } from '../../../../src/base/exact-json.ts'
import { lazyPackage } from '../../../../src/base/lazy-package.ts'
import type { JavaPattern } from '../../../../src/base/patterns/java-pattern.ts'
import { InvalidDataError } from '../schema-format.ts'
import { compareNumbers, isArray, isMultipleOf, isJsonMap } from './json-document.ts'
import { printDocument, toPlain, type JsonValue } from './json-document.ts'
import type { SchemaNode } from './schema-node.ts'
import { WorkBudget } from './work-budget.ts'

const ajv2020 = lazyPackage<{ readonly default: typeof Ajv }>('ajv/dist/2020')

const BASE_STEPS = 1_000_000
const STEPS_PER_CHARACTER = 50
/** To stop at the first error, ajv nests the code of each subschema in that of the previous one. */
const MAX_NESTED_SCHEMAS = 500
const MAX_ERRORS = 20

interface ExactRule {
  readonly message: string
  readonly test: (value: JsonValue) => boolean
}

const NUMBER_RULES: Readonly<
  Record<string, readonly [string, (value: ExactNumber, limit: ExactNumber) => boolean]>
> = {
  minimum: ['>=', (value, limit) => compareNumbers(value, limit) >= 0],
  maximum: ['<=', (value, limit) => compareNumbers(value, limit) <= 0],
  exclusiveMinimum: ['>', (value, limit) => compareNumbers(value, limit) > 0],
  exclusiveMaximum: ['<', (value, limit) => compareNumbers(value, limit) < 0],
  multipleOf: ['a multiple of', isMultipleOf],
}

/**
 * Validates values with ajv, which gets draft 2020-12 schemas whose references are already
 * resolved. Keywords that compare values use the exact numbers, because ajv sees only doubles.
 */
export class ValueValidator {
  readonly #patterns = new Map<string, JavaPattern>()
  readonly #definitions = new Map<SchemaNode, number>()
  readonly #references: Record<string, unknown>[] = []
  readonly #rules: ExactRule[] = []
  readonly #sources = new Map<unknown, JsonValue>()
  readonly #root: SchemaNode
  #schemaCount = 0
  #hasUnevaluated = false
  #compiled: ValidateFunction | null = null
  #budget = new WorkBudget(0, failOnLimit)
  #value: JsonValue = null

  constructor(root: SchemaNode) {
    this.#root = root
  }

  /** Throws `InvalidDataError`. `length` is the length of the value's text. */
  validate(value: JsonValue, length: number): void {
    const maxSteps = BASE_STEPS + STEPS_PER_CHARACTER * length
    this.#budget = new WorkBudget(maxSteps, failOnLimit, this.#patterns)
    this.#value = value
    try {
      const validate = (this.#compiled ??= this.#compile())
      if (validate(toPlain(value, this.#sources))) return
      throw new InvalidDataError(`The value does not match the schema: ${this.#describe(validate)}`)
    } catch (error) {
      if (error instanceof RangeError)
        failOnLimit('the schema is too large or too deeply nested, or has a $ref cycle')
      throw error
    } finally {
      this.#sources.clear()
      this.#value = null
    }
  }

  #compile(): ValidateFunction {
    this.#reference(this.#root)
    const definitions: AnySchema[] = []
    for (const node of this.#definitions.keys()) definitions.push(this.#translate(node))
    const ajv = this.#createAjv()
    // Only ajv's own `$ref` tells `unevaluated*` what the target has evaluated.
    if (this.#hasUnevaluated) {
      for (const each of this.#references) {
        each.$ref = `#/$defs/${Number(each.definition)}`
      }
      return ajv.compile({ $ref: '#/$defs/0', $defs: Object.fromEntries(definitions.entries()) })
    }
    // ajv compiles a `$ref` recursively, which overflows the stack for about 150 linked definitions.
    const compiled: ValidateFunction[] = []
    const compile = (index: number): ValidateFunction =>
      (compiled[index] ??= ajv.compile(definitions[index] ?? false))
    const apply: SchemaValidateFunction = (index: number, data: unknown, _parent, at) => {
      const validate = compile(index)
      const isValid = validate(data, at)
      apply.errors = validate.errors?.slice(0, MAX_ERRORS)
      return isValid
    }
    ajv.addKeyword({ keyword: 'definition', validate: apply })
    return compile(0)
  }

  #createAjv(): Ajv {
    const regExp = (source: string) => ({
      test: (text: string) => this.#budget.matches(source, text),
      // This is ajv's cache key.
      toString: () => source,
    })
    const ajv = new (ajv2020().default)({
      strict: false,
      validateFormats: false,
      validateSchema: false,
      logger: false,
      meta: false,
      addUsedSchema: false,
      inlineRefs: false,
      allErrors: this.#schemaCount > MAX_NESTED_SCHEMAS,
      code: { optimize: false, regExp: Object.assign(regExp, { code: 'regExp' }) },
    })
    const spend = (steps: number, data: unknown): boolean => {
      this.#budget.spend(steps + this.#sizeOf(data))
      return true
    }
    ajv.addKeyword({ keyword: 'spend', before: '$ref', errors: false, validate: spend })
    const exact: SchemaValidateFunction = (index: number, data: unknown, _parent, at) => {
      const rule = this.#rules[index]
      if (rule === undefined || rule.test(this.#findSource(data, at))) return true
      exact.errors = [{ keyword: 'exact', message: rule.message, params: {} }]
      return false
    }
    ajv.addKeyword({ keyword: 'exact', validate: exact })
    return ajv
  }

  #reference(node: SchemaNode): AnySchema {
    if (!this.#definitions.has(node)) this.#definitions.set(node, this.#definitions.size)
    const reference = { definition: this.#definitions.get(node) }
    this.#references.push(reference)
    return reference
  }

  #translate(node: SchemaNode): AnySchema {
    this.#schemaCount += 1
    if (typeof node.source === 'boolean') return node.source
    this.#hasUnevaluated ||= node.has('unevaluatedProperties') || node.has('unevaluatedItems')
    const steps = countSteps(node)
    const schema: Record<string, unknown> = steps === 0 ? {} : { spend: steps }
    const allOf: unknown[] = node.targets.map((target) => this.#reference(target))
    // No value matches an empty list of alternatives.
    if (node.has('type') && node.strings('type').length === 0) return false
    if (['anyOf', 'oneOf'].some((keyword) => node.lists.get(keyword)?.length === 0)) return false
    for (const [keyword, value] of node.assertions) {
      const rule = createExactRule(keyword, value, (item) => this.#keyOf(item))
      if (rule === null) schema[keyword] = toPlain(value)
      else allOf.push({ exact: this.#rules.push(rule) - 1 })
    }
    for (const [keyword, child] of node.children) {
      if (keyword !== 'additionalItems') schema[keyword] = this.#translate(child)
      else if (node.lists.has('prefixItems')) schema.items = this.#translate(child)
    }
    for (const [keyword, list] of node.lists) {
      const schemas = list.map((child) => this.#translate(child))
      if (keyword === 'allOf') for (const each of schemas) allOf.push(each)
      else if (schemas.length > 0) schema[keyword] = schemas
    }
    for (const [keyword, named] of node.maps) {
      schema[keyword] = Object.fromEntries(
        // ajv skips the key `__proto__`, so it becomes an equivalent pattern.
        [...named].map(([key, child]) => [
          keyword === 'patternProperties' && key === '__proto__' ? `(?:${key})` : key,
          this.#translate(child),
        ]),
      )
    }
    const proto = node.named('properties').get('__proto__')
    if (proto !== undefined) {
      const patterns = (schema.patternProperties ??= {}) as Record<string, unknown>
      patterns['\\A__proto__\\z'] = this.#reference(proto)
    }
    return allOf.length === 0 ? schema : { ...schema, allOf }
  }

  #sizeOf(data: unknown): number {
    if (typeof data === 'string') return data.length >> 4
    const source = this.#sources.get(data)
    return isJsonMap(source) ? source.size : isArray(source) ? source.length : 0
  }

  #keyOf(value: JsonValue): string {
    const key = printDocument(value, 'comparable')
    this.#budget.spend(key.length)
    return key
  }

  #findSource(data: unknown, at: DataValidationCxt | undefined): JsonValue {
    if (typeof data !== 'number') return this.#sources.get(data) ?? (data as JsonValue)
    const parent = this.#sources.get(at?.parentData)
    if (isJsonMap(parent)) return parent.get(String(at?.parentDataProperty)) ?? null
    return isArray(parent) ? (parent[Number(at?.parentDataProperty)] ?? null) : this.#value
  }

  /** Reports the deepest error. In a union, it usually belongs to the intended branch. */
  #describe({ errors }: ValidateFunction): string {
    const rank = (error: ErrorObject): number =>
      error.instancePath.split('/').length - (error.params.type === 'null' ? 0.5 : 0)
    const error = (errors ?? []).reduce((best, next) => (rank(next) > rank(best) ? next : best))
    const property: unknown = error.params.additionalProperty ?? error.params.unevaluatedProperty
    const found = typeof property === 'string' ? `, found "${property}"` : ''
    return `#${error.instancePath} ${error.message}${found}`
  }
}

/** The cost of a schema apart from its subschemas. Zero if it checks at most the type. */
function countSteps(node: SchemaNode): number {
  let steps = node.targets.length + node.children.size + node.strings('required').length
  for (const list of node.lists.values()) steps += list.length
  for (const named of node.maps.values()) steps += named.size
  return steps + node.assertions.size - Number(node.has('type'))
}

function createExactRule(
  keyword: string,
  limit: JsonValue,
  keyOf: (value: JsonValue) => string,
): ExactRule | null {
  if (keyword === 'enum' || keyword === 'const') {
    const values = keyword === 'enum' && isArray(limit) ? limit : [limit]
    const keys = new Set(values.map((value) => printDocument(value, 'comparable')))
    const message = `must be one of ${printDocument(values).slice(0, 200)}`
    return { message, test: (value) => keys.has(keyOf(value)) }
  }
  if (keyword === 'uniqueItems' && limit === true) {
    return {
      message: 'must not have duplicate items',
      test: (value) => !isArray(value) || new Set(value.map(keyOf)).size === value.length,
    }
  }
  const rule = NUMBER_RULES[keyword]
  if (rule === undefined || !(limit instanceof ExactNumber)) return null
  const [relation, holds] = rule
  return {
    message: `must be ${relation} ${limit.text}`,
    test: (value) => !(value instanceof ExactNumber) || holds(value, limit),
  }
}

function failOnLimit(problem: string): never {
  throw new InvalidDataError(`The value cannot be validated: ${problem}`)
}
