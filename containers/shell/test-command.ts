// Implements `test` and `[`. The interpreter's version uses doubles, treats any text as 0, and
// applies `!` to a whole list.
import { compute } from './arithmetic.ts'
import type { CommandCall, Output } from './command.ts'
import { runUtility } from './library-utilities.ts'
import { literalOf, type NodeOf } from './syntax-tree.ts'

export const COMPARISONS = new Map([
  ['-eq', '=='],
  ['-ne', '!='],
  ['-lt', '<'],
  ['-le', '<='],
  ['-gt', '>'],
  ['-ge', '>='],
])
const BINARY = /^([!=]?=|[<>]|-(eq|ne|[lg][te]|[no]t|ef))$/
const UNARY = /^-[b-hknprstuwxzGLNOS]$/
const INVALID = 2

class InvalidTest extends Error {}

/** Whether the command is a `[` or `test` that the interpreter may get wrong. */
export function isMishandledTest({ name, args }: NodeOf<'SimpleCommand'>): boolean {
  const texts = args.map(literalOf)
  const operands = literalOf(name) === '[' && texts.at(-1) === ']' ? texts.slice(0, -1) : texts
  if (operands === texts && literalOf(name) !== 'test') return false

  // Only the interpreter's own `test` can see variables.
  if (operands.includes('-v')) return false
  if (operands.length === 3 && operands[1] === null) return true

  const isList = operands.length > 3 && operands.some((text) => text === '-a' || text === '-o')
  return isList || operands.some((text) => COMPARISONS.has(text ?? ''))
}

export async function testCommand(call: CommandCall): Promise<Output> {
  const rest = [...call.args]
  try {
    const isTrue = rest.length > 0 && (await takeList(rest, '-o', call))
    if (rest.length > 0) throw new InvalidTest('too many arguments')
    return { exitCode: Number(!isTrue) }
  } catch (error) {
    if (!(error instanceof InvalidTest)) throw error
    return { exitCode: INVALID, stderr: `test: ${error.message}\n` }
  }
}

/** `-a` binds more tightly than `-o`. Each operand is evaluated. */
async function takeList(
  rest: string[],
  operator: '-a' | '-o',
  call: CommandCall,
): Promise<boolean> {
  const takeOperand = (): Promise<boolean> =>
    operator === '-o' ? takeList(rest, '-a', call) : takeTerm(rest, call)

  const values = [await takeOperand()]
  while (rest[0] === operator) {
    rest.shift()
    values.push(await takeOperand())
  }
  return operator === '-o' ? values.includes(true) : !values.includes(false)
}

async function takeTerm(rest: string[], call: CommandCall): Promise<boolean> {
  const [first, second = ''] = rest
  if (first === undefined) throw new InvalidTest('an argument is expected')
  if (rest.length > 2 && BINARY.test(second)) return evaluate(rest.splice(0, 3), call)
  if (rest.length > 1 && UNARY.test(first)) return evaluate(rest.splice(0, 2), call)

  rest.shift()
  if (rest.length > 0 && first === '!') return !(await takeTerm(rest, call))
  if (rest.length === 0 || first !== '(') return first !== ''

  const value = await takeList(rest, '-o', call)
  if (rest.shift() !== ')') throw new InvalidTest('a closing parenthesis is expected')
  return value
}

async function evaluate(args: readonly string[], call: CommandCall): Promise<boolean> {
  const [left = '', operator = '', right] = args
  const comparison = COMPARISONS.get(operator)
  if (comparison === undefined || right === undefined)
    return (await runUtility('test', { ...call, args })).exitCode === 0
  return compute(parseInteger(left), comparison, parseInteger(right)) === 1n
}

function parseInteger(text: string): bigint {
  const value = /^\s*[-+]?\d+[ \t]*$/.test(text) ? BigInt(text) : null
  if (value === null || value !== BigInt.asIntN(64, value))
    throw new InvalidTest(`"${text}" is not an integer`)
  return value
}
