// Makes the comparisons of `[[ ]]` and `test` exact.
import { test } from './arithmetic-uses.ts'
import { compute } from './arithmetic.ts'
import type { Call, Output } from './command.ts'
import { assign, computedPart, expand, type Computation, type Stop } from './computed-word.ts'
import { runUtility } from './library-utilities.ts'
import { PosixRegex, quoteRegex } from './posix-regex.ts'
import { literalOf, orEmpty, word, type NodeOf, type Word } from './syntax-tree.ts'

type Condition = NodeOf<'ConditionalCommand'>['expression']

const COMPARISONS = new Map([
  ['-eq', '=='],
  ['-ne', '!='],
  ['-lt', '<'],
  ['-le', '<='],
  ['-gt', '>'],
  ['-ge', '>='],
])
const INVALID = 2

export function correctCondition(condition: Condition, stop: Stop): Condition {
  const correct = (inner: Condition): Condition => correctCondition(inner, stop)
  if (condition.type === 'CondNot') return { ...condition, operand: correct(condition.operand) }
  if (condition.type === 'CondGroup') return correct(condition.expression)
  if (condition.type === 'CondAnd' || condition.type === 'CondOr')
    return { ...condition, left: correct(condition.left), right: correct(condition.right) }
  if (condition.type !== 'CondBinary') return condition

  const { left, operator, right } = condition
  const comparison = COMPARISONS.get(operator)
  if (comparison === undefined) return operator === '=~' ? matchRegex(left, right, stop) : condition

  // The sign makes an empty operand count as 0.
  const source = word('(', ...left.parts, `+0) ${comparison} (`, ...right.parts, '+0)')
  return test([source], stop).expression
}

/** Whether the command is a `[` or `test` that may compare numbers. */
export function comparesNumbers({ name, args }: NodeOf<'SimpleCommand'>): boolean {
  const texts = args.map(literalOf)
  const operands = literalOf(name) === '[' && texts.at(-1) === ']' ? texts.slice(0, -1) : texts
  if (operands === texts && literalOf(name) !== 'test') return false

  // Only the interpreter's own `test` can see variables.
  if (operands.includes('-v')) return false

  const hasComputedOperator = operands.length === 3 && operands[1] === null
  return hasComputedOperator || operands.some((text) => COMPARISONS.has(text ?? ''))
}

/** The interpreter's `test` uses doubles, and takes any text for 0. */
export function testCommand(call: Call): Output | Promise<Output> {
  const args = [...call.args]
  for (let at = 0; at < args.length - 2; at += 1) {
    const [left = '', operator = '', right = ''] = args.slice(at)
    const comparison = COMPARISONS.get(operator)
    if (comparison === undefined || /^(!?=|==)$/.test(left)) continue

    if (!isInteger(left) || !isInteger(right))
      return { exitCode: INVALID, stderr: 'test: an integer is expected\n' }
    args.splice(at, 3, compute(BigInt(left), comparison, BigInt(right)) === 1n ? 'true' : '')
  }

  if (args.length === 2 && args.some((arg) => COMPARISONS.has(arg))) return { exitCode: INVALID }
  if (args.length === 1) return { exitCode: Number(args[0] === '') }
  return runUtility('test', { ...call, args })
}

function isInteger(text: string): boolean {
  return /^\s*[-+]?\d+[ \t]*$/.test(text) && BigInt(text) === BigInt.asIntN(64, BigInt(text))
}

/** The interpreter's own `=~` clears `BASH_REMATCH`, and the second condition fills it. */
function matchRegex(left: Word, right: Word, stop: Stop): Condition {
  let groups: readonly string[] = []

  function* match(): Computation<string> {
    const text = yield* expand(...left.parts)
    const ignoresCase = (yield* expand(orEmpty('BASHOPTS'))).includes('nocasematch')
    const regex = new PosixRegex(yield* regexOf(right), { isExtended: true, ignoresCase })

    groups = regex.find(text)?.groups ?? []
    return String(groups.length)
  }

  function* fill(): Computation<string> {
    for (const [index, text] of groups.entries()) yield* assign('BASH_REMATCH', text, String(index))
    return 'true'
  }

  const count = word(computedPart(match, stop, left, right))
  return {
    type: 'CondAnd',
    left: { type: 'CondBinary', operator: '=~', left: count, right: word('[1-9]') },
    right: { type: 'CondWord', word: word(computedPart(fill, stop)) },
  }
}

/** Quoted text matches literally. Inside a set, it needs no escapes for that. */
function* regexOf({ parts }: Word): Computation<string> {
  let source = ''
  for (const part of parts) {
    const text = yield* expand(part)
    const isInSet = source
      .replaceAll(/\\.|\[\^?\]?(?:\[:\w+:\]|[^\]])*(?<!:\w+:)\]/gs, '')
      .includes('[')
    source += /Quoted|Escaped/.test(part.type) && !isInSet ? quoteRegex(text) : text
  }
  return source
}
