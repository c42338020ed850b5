// Makes each of Bash's arithmetic constructs use `evaluate`.
import { UnsupportedCall } from '../model/program.ts'
import { ArithmeticError, attributesOf, checkSyntax, evaluate } from './arithmetic.ts'
import { assign, computedPart, expand, type Computation, type Stop } from './computed-word.ts'
import { sourceOf } from './parser.ts'
import {
  assignment,
  setVariables,
  differs,
  findNodes,
  group,
  literal,
  parameter,
  simpleCommand,
  statement,
  textOf,
  word,
  type Command,
  type Node,
  type NodeOf,
  type Word,
  type WordPart,
} from './syntax-tree.ts'

type Condition = NodeOf<'ConditionalCommand'>['expression']

export const COMPARISONS: Readonly<Record<string, string>> = {
  '-eq': '==',
  '-ne': '!=',
  '-lt': '<',
  '-le': '<=',
  '-gt': '>',
  '-ge': '>=',
}
const STATUS_VARIABLE = '__substitution_status'

let loopCount = 0

export function correctArithmetic(node: Node, stop: Stop): Node {
  if (node.type === 'ArithmeticExpansion') return expansion(sourceOf(node.expression), stop)
  if (node.type === 'CStyleFor') return loop(node, stop)
  if (node.type === 'ArithmeticCommand')
    return { ...test([sourceOf(node.expression)], stop), redirections: node.redirections }
  if (node.type === 'ConditionalCommand')
    return { ...node, expression: compareNumbers(node.expression, stop) }
  return node
}

/** Succeeds if the last expression is not 0, as `let` and `((` do. An error is a failure. */
export function test(sources: readonly Word[], stop: Stop): NodeOf<'ConditionalCommand'> {
  return differs(word(testedValue(sources, stop)), '0')
}

/** The value for `declare -i`, or for a variable that it may have declared. The interpreter parses it again. */
export function integerValue(name: string | null, value: Word, stop: Stop): WordPart {
  return computedPart(
    function* () {
      const text = yield* expand(...value.parts)
      if (name !== null && !(yield* attributesOf(name)).includes('i')) return text

      const result = yield* evaluate(text)
      if (
        !Number.isSafeInteger(
          Math.abs(Number(result)) + Math.abs(Number(yield* evaluate(name ?? ''))),
        )
      )
        throw new UnsupportedCall(`declare -i does not support the value ${result}`)
      return String(result)
    },
    stop,
    value,
  )
}

function expansion(source: Word, stop: Stop): WordPart {
  const hasCommand = findNodes(source, 'CommandSubstitution').length > 0
  const value = computedPart(
    function* () {
      const [text = '', status = ''] = (yield* expand(
        ...source.parts,
        literal('\0'),
        parameter('?'),
      )).split('\0')
      if (hasCommand) yield* assign(STATUS_VARIABLE, status)
      return String(yield* evaluate(text))
    },
    stop,
    source,
  )
  if (!hasCommand) return value

  // An assignment has the exit code of its last substitution.
  const statements = [statement(simpleCommand('exit', word(parameter(STATUS_VARIABLE))))]
  const body = { type: 'Script', statements } as const
  return {
    type: 'DoubleQuoted',
    parts: [value, { type: 'CommandSubstitution', body, legacy: false }],
  }
}

function testedValue(sources: readonly Word[], stop: Stop): WordPart {
  return computedPart(
    function* (): Computation<string> {
      const texts: string[] = []
      for (const { parts } of sources) texts.push(yield* expand(...parts))

      let value = 0n
      try {
        for (const text of texts) value = yield* evaluate(text)
      } catch (error) {
        if (!(error instanceof ArithmeticError)) throw error

        // Only a value may be at fault. An invalid expression may be one that the library misread.
        for (const source of sources) checkSyntax(textOf(source).replaceAll(/\$[\w#?]+/g, 'value'))
        return '0'
      }
      return String(value)
    },
    stop,
    ...sources,
  )
}

function compareNumbers(condition: Condition, stop: Stop): Condition {
  const compare = (inner: Condition): Condition => compareNumbers(inner, stop)
  if (condition.type === 'CondNot') return { ...condition, operand: compare(condition.operand) }
  if (condition.type === 'CondGroup') return compare(condition.expression)
  if (condition.type === 'CondAnd' || condition.type === 'CondOr')
    return { ...condition, left: compare(condition.left), right: compare(condition.right) }
  if (condition.type !== 'CondBinary' || !(condition.operator in COMPARISONS)) return condition

  // The sign makes an empty operand count as 0.
  const { left, operator, right } = condition
  const source = word('(', ...left.parts, `+0) ${COMPARISONS[operator]} (`, ...right.parts, '+0)')
  return test([source], stop).expression
}

/** The update becomes a part of the condition, so that `continue` reaches it. */
function loop(
  { init, condition, update, body, redirections }: NodeOf<'CStyleFor'>,
  stop: Stop,
): Command {
  const valueOf = (part: typeof init): WordPart =>
    part === null ? literal('1') : expansion(sourceOf(part), stop)

  loopCount += 1
  const hasStarted = `__loop${loopCount}`
  const check = word(
    parameter(hasStarted, {
      type: 'UseAlternative',
      word: word(valueOf(update)),
      checkEmpty: true,
    }),
    parameter(hasStarted, { type: 'AssignDefault', word: word(':'), checkEmpty: true }),
    valueOf(condition),
  )
  const start = setVariables(assignment(hasStarted, valueOf(init)), assignment(hasStarted, ''))
  const repeat: Command = {
    type: 'While',
    condition: [statement(differs(check, '*:0'))],
    body,
    redirections: [],
  }
  return { ...group(start, repeat), redirections }
}
