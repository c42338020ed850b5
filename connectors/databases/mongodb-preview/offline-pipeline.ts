// Simulates the aggregation stages that select events and move their fields.
import {
  documentOf,
  isDocument,
  numberOf,
  type BsonDocument,
  type BsonValue,
} from '../bson/bson-values.ts'

export interface PipelineResult {
  readonly document: BsonDocument
  /** False if the result has a guess for an operator that only the server evaluates. */
  readonly isExact: boolean
}

/** Whether a document can satisfy the query of a `$match` stage. */
export type Matcher = (query: BsonDocument, document: BsonDocument) => boolean

/** Returns null if a stage drops the document. The input is not changed. */
export function applyPipeline(
  stages: readonly BsonDocument[],
  input: BsonDocument,
  canMatch: Matcher = () => true,
): PipelineResult | null {
  let document = input
  let isExact = true

  for (const [name, argument] of stages.flatMap((stage) => [...stage])) {
    if (name === '$match') {
      if (isExact && isDocument(argument) && !canMatch(argument, document)) return null
    } else {
      const stage = new Stage(document)
      document = stage.apply(name, argument)
      isExact &&= stage.isExact
    }
  }
  return { document, isExact }
}

export function valueAtPath(value: BsonValue | undefined, path: string): BsonValue | undefined {
  if (Array.isArray(value))
    return value.map((item) => valueAtPath(item, path)).filter((item) => item !== undefined)
  if (!isDocument(value)) return undefined

  const [name = '', ...rest] = path.split('.')
  return rest.length === 0 ? value.get(name) : valueAtPath(value.get(name), rest.join('.'))
}

class Stage {
  isExact = true
  readonly #input: BsonDocument

  constructor(input: BsonDocument) {
    this.#input = input
  }

  apply(name: string, argument: BsonValue): BsonDocument {
    switch (name) {
      case '$set':
      case '$addFields':
        return this.#assign(this.#input, pathsOf(argument))
      case '$unset':
        return this.#remove([argument].flat().filter((path) => typeof path === 'string'))
      case '$project':
        return this.#project(pathsOf(argument))
      case '$replaceRoot':
        return this.apply('$replaceWith', valueAtPath(argument, 'newRoot') ?? null)
      case '$replaceWith': {
        const root = this.#evaluate(argument)
        return isDocument(root) ? root : this.#guess(this.#input)
      }
      case '$changeStreamSplitLargeEvent':
      case '$sort':
      case '$limit':
        return this.#input
      default:
        return this.#guess(this.#input)
    }
  }

  #project(fields: readonly Field[]): BsonDocument {
    const flagged = (flag: boolean): string[] =>
      fields.filter(([, value]) => flagOf(value) === flag).map(([path]) => path)
    const excluded = flagged(false)
    if (excluded.length === fields.length || excluded.some((path) => path !== '_id'))
      return this.#remove(excluded)

    const included = excluded.length === 0 ? ['_id', ...flagged(true)] : flagged(true)
    const computed = fields.filter(([, value]) => flagOf(value) === null)
    return this.#assign(keepPaths(this.#input, included), computed)
  }

  #remove(paths: readonly string[]): BsonDocument {
    return paths.reduce((document, path) => withField(document, path, undefined), this.#input)
  }

  #assign(target: BsonDocument, fields: readonly Field[]): BsonDocument {
    return fields.reduce(
      (document, [path, value]) => withField(document, path, this.#evaluate(value)),
      target,
    )
  }

  /** Returns undefined for a missing field. */
  #evaluate(expression: BsonValue): BsonValue | undefined {
    if (Array.isArray(expression)) return expression.map((item) => this.#evaluate(item) ?? null)

    if (typeof expression === 'string' && expression.startsWith('$')) {
      if (expression === '$$REMOVE') return undefined
      if (/^\$\$ROOT\b/.test(expression))
        return valueAtPath(documentOf('$$ROOT', this.#input), expression)
      if (expression.startsWith('$$')) return this.#guess(expression)
      return valueAtPath(this.#input, expression.slice(1))
    }

    if (!isDocument(expression)) return expression
    const operator = operatorOf(expression)
    if (operator === undefined) return this.#assign(new Map(), [...expression])
    return operator === '$literal' ? expression.get(operator) : this.#guess(`${operator}(...)`)
  }

  #guess<Value>(value: Value): Value {
    this.isExact = false
    return value
  }
}

type Field = readonly [path: string, value: BsonValue]

export function operatorOf(document: BsonDocument): string | undefined {
  return [...document.keys()].find((name) => name.startsWith('$'))
}

/** A boolean, or a number that stands for one. Null for other values. */
export function flagOf(value: BsonValue): boolean | null {
  const flag = typeof value === 'boolean' ? value : numberOf(value)
  return flag === null ? null : Boolean(flag)
}

/** In the argument of a stage, `{a: {b: 1}}` means `{"a.b": 1}`. */
function pathsOf(argument: BsonValue, prefix = ''): Field[] {
  return [...(isDocument(argument) ? argument : [])].flatMap(([name, value]) =>
    isDocument(value) && value.size > 0 && operatorOf(value) === undefined
      ? pathsOf(value, `${prefix}${name}.`)
      : [[prefix + name, value] as const],
  )
}

function keepPaths(document: BsonDocument, paths: readonly string[], prefix = ''): BsonDocument {
  const kept: BsonDocument = new Map()
  for (const [name, value] of document) {
    const inner = `${prefix}${name}.`
    const keep = (child: BsonDocument): BsonDocument => keepPaths(child, paths, inner)
    if (paths.includes(prefix + name)) kept.set(name, value)
    else if (!paths.some((path) => path.startsWith(inner))) continue
    else if (isDocument(value)) kept.set(name, keep(value))
    else if (Array.isArray(value)) kept.set(name, value.filter(isDocument).map(keep))
  }
  return kept
}

/** Returns a copy. An undefined value removes the field. */
export function withField(
  document: BsonDocument,
  path: string,
  value: BsonValue | undefined,
): BsonDocument {
  const [name = '', ...rest] = path.split('.')
  const descend = (child: BsonValue | undefined): BsonValue | undefined => {
    if (Array.isArray(child)) return child.map((item) => descend(item) ?? null)
    if (isDocument(child)) return withField(child, rest.join('.'), value)
    return value === undefined ? child : descend(new Map())
  }

  const copy = new Map(document)
  const result = rest.length === 0 ? value : descend(document.get(name))
  if (result === undefined) copy.delete(name)
  else copy.set(name, result)
  return copy
}
