// Evaluates Bash's arithmetic in 64-bit integers. The interpreter's own uses doubles and 32-bit shifts.
import assert from 'node:assert'
import { UnsupportedCall } from '../model/program.ts'
import { assign, expand, type Computation } from './computed-word.ts'
import { orEmpty, parameter } from './syntax-tree.ts'

/** Computes a value. An operand that `&&`, `||` or `?:` skips is parsed, but never called. */
type Operand = (() => Computation<bigint>) & { readonly variable?: string }

const MAX_DEPTH = 64
const TOKEN =
  /\d[\w#@]*|\w+(?:\[(?:[^[\]]|\[[^[\]]*\])*\])?|\+\+|--|\*\*|&&|\|\||(?:<<|>>|[-+*/%&|^<>=!])=?|\S/g
const ASSIGNMENT = /^(<<|>>|[-+*/%&|^])?=$/
const DIGITS = '0123456789abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ@_'
/** In ascending order of precedence. */
const LEVELS = [
  ',',
  '=',
  '?',
  '||',
  '&&',
  '|',
  '^',
  '&',
  '== !=',
  '< <= > >=',
  '<< >>',
  '+ -',
  '* / %',
  '**',
].map((operators) => operators.split(' '))
const OPERATIONS: Readonly<Record<string, (a: bigint, b: bigint) => bigint | boolean>> = {
  ',': (_, b) => b,
  '': (_, b) => b,
  '||': (a, b) => a !== 0n || b !== 0n,
  '&&': (a, b) => a !== 0n && b !== 0n,
  '|': (a, b) => a | b,
  '^': (a, b) => a ^ b,
  '&': (a, b) => a & b,
  '==': (a, b) => a === b,
  '!=': (a, b) => a !== b,
  '<': (a, b) => a < b,
  '<=': (a, b) => a <= b,
  '>': (a, b) => a > b,
  '>=': (a, b) => a >= b,
  '<<': (a, b) => a << (b & 63n),
  '>>': (a, b) => a >> (b & 63n),
  '+': (a, b) => a + b,
  '-': (a, b) => a - b,
  '*': (a, b) => a * b,
  '/': (a, b) => a / b,
  '%': (a, b) => a % b,
  '**': power,
}

/** An error that Bash reports too. */
export class ArithmeticError extends UnsupportedCall {}

/** `text` has been expanded. `depth` counts the variables whose values are expressions. */
export function* evaluate(text: string, depth = 0): Computation<bigint> {
  if (depth > MAX_DEPTH) throw new ArithmeticError(`arithmetic on ${text} is recursive`)
  return yield* new Parser(text, depth).parse()()
}

/** The corrections run commands of their own, so `Hooks` keeps a copy of `PIPESTATUS`. */
export function renameStatuses(text: string): string {
  return text.replaceAll(/\bPIPESTATUS\b/g, '__$&')
}

/** Throws `ArithmeticError`. */
export function checkSyntax(text: string): void {
  new Parser(text, 0).parse()
}

class Parser {
  readonly #text: string
  readonly #depth: number
  readonly #tokens: string[]

  constructor(text: string, depth: number) {
    this.#text = text
    this.#depth = depth
    this.#tokens = renameStatuses(text).replaceAll('"', '').match(TOKEN) ?? ['0']
  }

  parse(): Operand {
    const operand = this.#expression(0)
    if (this.#tokens.length > 0) this.#reject()
    return operand
  }

  #expression(minLevel: number): Operand {
    let left = this.#unary()
    for (;;) {
      // In `5--3`, these are two signs.
      const [next = ''] = this.#tokens
      if (/^(\+\+|--)$/.test(next)) this.#tokens.splice(0, 1, next.charAt(0), next.charAt(1))

      const [operator = ''] = this.#tokens
      const isAssignment = ASSIGNMENT.test(operator)
      const level = LEVELS.findIndex((each) => each.includes(isAssignment ? '=' : operator))
      if (level < minLevel) return left

      this.#tokens.shift()
      if (isAssignment)
        left = this.#assignment(left, operator.slice(0, -1), this.#expression(level))
      else if (operator === '?') left = choose(left, this.#closedBy(':'), this.#expression(level))
      else left = combine(left, operator, this.#expression(operator === '**' ? level : level + 1))
    }
  }

  #unary(): Operand {
    const token = this.#tokens.shift() ?? ''
    if (token === '(') return this.#closedBy(')')
    if (token === '!') return combine(constant(0n), '==', this.#unary())
    if (token === '~') return combine(constant(-1n), '^', this.#unary())
    if (token === '-' || token === '+') return combine(constant(0n), token, this.#unary())
    if (token === '--' || token === '++') {
      const operand = this.#unary()
      return operand.variable === undefined
        ? operand
        : this.#assignment(operand, token.charAt(0), constant(1n))
    }
    if (/^\d/.test(token)) return constant(parseInteger(token) ?? this.#reject())
    if (!/^\w/.test(token)) this.#reject()

    const variable = Object.assign(() => this.#read(token), { variable: token })
    const sign = /^(\+|-)\1$/.exec(this.#tokens[0] ?? '')?.[1]
    if (sign === undefined) return variable

    this.#tokens.shift()
    const changed = this.#assignment(variable, sign, constant(1n))
    return combine(changed, sign === '+' ? '-' : '+', constant(1n))
  }

  #closedBy(token: string): Operand {
    const operand = this.#expression(0)
    if (this.#tokens.shift() !== token) this.#reject()
    return operand
  }

  #assignment({ variable }: Operand, operator: string, operand: Operand): Operand {
    const target = variable ?? this.#reject()
    const depth = this.#depth
    return function* () {
      const [name, key] = yield* locate(target, depth)
      const old = operator === '' ? 0n : yield* read(name, key, depth)
      const value = apply(old, operator, yield* operand())

      const marker = yield* expand(orEmpty(markerOf(name, 'r')))
      if (marker !== '' || (yield* attributesOf(name)).includes('r'))
        throw new ArithmeticError(`${name} is read-only`)
      yield* assign(name, String(value), key)
      return value
    }
  }

  *#read(variable: string): Computation<bigint> {
    const [name, key] = yield* locate(variable, this.#depth)
    return yield* read(name, key, this.#depth)
  }

  #reject(): never {
    throw new ArithmeticError(`invalid arithmetic: ${this.#text.trim()}`)
  }
}

/** The letters of `declare` that apply to a variable. */
export function attributesOf(name: string): Computation<string> {
  return expand(parameter(`${name}[@]`, { type: 'Transform', operator: 'a' }))
}

/** The variable that is not empty while `name` has one of the attributes in `Attributes`. */
export function markerOf(name: string, letter: string): string {
  return `__attribute_${letter}_${name}`
}

/** Of an indexed array. */
export function* keysOf(name: string): Computation<string[]> {
  const keys = yield* expand(parameter('', { type: 'ArrayKeys', array: name, star: false }))
  return keys.match(/\d+/g) ?? []
}

/** Separates a variable's name from the key of its element. */
function* locate(variable: string, depth: number): Computation<readonly [string, string?]> {
  const [, name = variable, subscript] = /^(\w+)\[(.*)\]$/s.exec(variable) ?? []
  if (subscript === undefined) return [name]
  if ((yield* attributesOf(name)).includes('A')) return [name, subscript.replace(/^'(.*)'$/s, '$1')]

  const index = yield* evaluate(subscript, depth + 1)
  if (index >= 0n) return [name, String(index)]

  return [name, String(BigInt((yield* keysOf(name)).at(-1) ?? 0) + 1n + index)]
}

function* read(name: string, key: string | undefined, depth: number): Computation<bigint> {
  const text = yield* expand(key === undefined ? parameter(name) : orEmpty(`${name}[${key}]`))
  return yield* evaluate(text, depth + 1)
}

function constant(value: bigint): Operand {
  return function* () {
    yield* []
    return value
  }
}

function choose(condition: Operand, ifTrue: Operand, ifFalse: Operand): Operand {
  return function* () {
    return yield* (yield* condition()) === 0n ? ifFalse() : ifTrue()
  }
}

function combine(left: Operand, operator: string, right: Operand): Operand {
  return function* () {
    const a = yield* left()
    const isDecided = operator === (a === 0n ? '&&' : '||')
    return apply(a, operator, isDecided ? a : yield* right())
  }
}

function apply(a: bigint, operator: string, b: bigint): bigint {
  if (b === 0n && /^[/%]$/.test(operator)) throw new ArithmeticError('division by 0')
  return BigInt.asIntN(64, compute(a, operator, b))
}

/** The result does not wrap around. */
export function compute(a: bigint, operator: string, b: bigint): bigint {
  return BigInt(OPERATIONS[operator]?.(a, b) ?? assert.fail(operator))
}

function power(base: bigint, exponent: bigint): bigint {
  if (exponent < 0n) throw new ArithmeticError('an exponent is less than 0')
  if (exponent === 0n) return 1n
  return BigInt.asIntN(64, power(base, exponent / 2n) ** 2n * base ** (exponent % 2n))
}

/** Reads `255`, `0377`, `0xff` or `16#ff`. Returns null for a digit that the base lacks. */
function parseInteger(token: string): bigint | null {
  const [, prefix = '', digits = ''] = /^(\d+#|0x|0|)(.*)/i.exec(token) ?? []
  const base = { '': 10, '0': 8, '0x': 16 }[prefix.toLowerCase()] ?? Number.parseInt(prefix, 10)

  let value = 0n
  for (const character of base > 36 ? digits : digits.toLowerCase()) {
    const digit = DIGITS.indexOf(character)
    if (digit < 0 || digit >= base || base > DIGITS.length) return null
    value = value * BigInt(base) + BigInt(digit)
  }
  return BigInt.asIntN(64, value)
}
