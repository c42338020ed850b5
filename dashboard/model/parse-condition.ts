// The syntax of a condition on records:
//
//   condition  = comparison { ("and" | "or") comparison }
//   comparison = name { "." name } operator value
//
// A name or value is a word or quoted text. "and" binds more tightly than "or".
import { MAX_SEARCH_LENGTH } from './record-search.ts'

export const CONDITION_EXAMPLE = 'amount > 400 and customer.city = "Oslo"'

const MAX_COMPARISONS = 10
const MAX_NAMES = 10
const OPERATORS = ['=', '!=', '<', '<=', '>', '>=', 'contains'] as const

const QUOTED = /^(?:"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')/s
const NAME = /^[^\s"'=!<>()[\]&|~*,.]+/
const WORD = /^[^\s"'=!<>()[\]&|]+/
const OPERATOR = /^(?:[=!<>]+|contains\b)/i
const CONJUNCTION = /^(?:and|or)\b/i

export type Operator = (typeof OPERATORS)[number]

export interface Comparison {
  readonly path: readonly string[]
  readonly operator: Operator
  readonly value: string
  /** Quotes make text of what would be a number or null. */
  readonly isQuoted: boolean
}

/** A record matches if it satisfies all comparisons of any one list. */
export type Condition = readonly (readonly Comparison[])[]

class ConditionError extends Error {}

export function parseCondition(
  text: string,
): { readonly condition: Condition } | { readonly error: string } {
  if (text.length > MAX_SEARCH_LENGTH) {
    return { error: `A condition may have ${MAX_SEARCH_LENGTH} characters, not ${text.length}` }
  }

  try {
    return { condition: new ConditionParser(text).parse() }
  } catch (error) {
    if (error instanceof ConditionError) return { error: error.message }
    throw error
  }
}

class ConditionParser {
  #rest: string

  constructor(text: string) {
    this.#rest = text.trim()
  }

  parse(): Condition {
    const condition = [[this.#readComparison()]]

    while (this.#rest !== '') {
      const conjunction = this.#take(CONJUNCTION) ?? this.#fail('"and" or "or"')
      if (conjunction.toLowerCase() === 'or') condition.push([])
      condition.at(-1)?.push(this.#readComparison())
    }

    const { length } = condition.flat()
    if (length <= MAX_COMPARISONS) return condition
    throw new ConditionError(`A condition may have ${MAX_COMPARISONS} comparisons, not ${length}`)
  }

  #readComparison(): Comparison {
    const path = this.#readPath()
    const operator = this.#readOperator()
    const quoted = this.#takeQuoted()
    const value = quoted ?? this.#take(WORD) ?? this.#fail(`a value after "${operator}"`)
    return { path, operator, value, isQuoted: quoted !== undefined }
  }

  #readPath(): readonly string[] {
    const path: string[] = []
    do path.push(this.#takeQuoted() ?? this.#take(NAME) ?? this.#fail('a field name'))
    while (this.#take(/^\./) !== undefined)

    if (path.length <= MAX_NAMES) return path
    throw new ConditionError(`A field may be ${MAX_NAMES} levels deep, not ${path.length}`)
  }

  #readOperator(): Operator {
    const text = OPERATOR.exec(this.#rest)?.[0].toLowerCase()
    const operator = OPERATORS.find((each) => each === (text === '==' ? '=' : text))
    if (operator === undefined) this.#fail(`an operator (${OPERATORS.join(', ')})`)

    this.#take(OPERATOR)
    return operator
  }

  #takeQuoted(): string | undefined {
    if (!/^["']/.test(this.#rest)) return undefined

    const quoted = this.#take(QUOTED)
    if (quoted === undefined)
      throw new ConditionError(`The text ${this.#rest} needs a closing quote`)
    return quoted.slice(1, -1).replaceAll(/\\(["'\\])/g, '$1')
  }

  #take(pattern: RegExp): string | undefined {
    const text = pattern.exec(this.#rest)?.[0]
    this.#rest = this.#rest.slice(text?.length).trimStart()
    return text
  }

  #fail(expected: string): never {
    const found = this.#rest === '' ? 'the condition ends' : `found "${this.#rest}"`
    throw new ConditionError(`Expected ${expected}, but ${found}. Example: ${CONDITION_EXAMPLE}`)
  }
}
