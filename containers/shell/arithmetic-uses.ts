// Makes each of Bash's arithmetic constructs use `evaluate`.
import { UnsupportedCall } from '../model/program.ts'
import { ArithmeticError, attributesOf, checkSyntax, evaluate } from './arithmetic.ts'
import {
  assign,
  computedPart,
  expand,
  withOwnStatus,
  type Computation,
  type Stop,
} from './computed-word.ts'
import { sourceOf, type Subscripted } from './parser.ts'
import {
  assignment,
  setVariables,
  differs,
  group,
  literal,
  orEmpty,
  parameter,
  statement,
  textOf,
  word,
  type Command,
  type Node,
  type NodeOf,
  type Word,
  type WordPart,
} from './syntax-tree.ts'

let variableCount = 0

export function correctArithmetic(node: Node, stop: Stop): Node {
  if (node.type === 'ArithmeticExpansion') return expansion(sourceOf(node.expression), stop)
  if ('parts' in node) return { ...node, parts: computeIndexes(node.parts, stop) }
  if (node.type === 'SimpleCommand') return computeTargets(node, stop)
  if (node.type === 'CStyleFor') return loop(node, stop)
  if (node.type === 'ArithmeticCommand')
    return { ...test([sourceOf(node.expression)], stop), redirections: node.redirections }
  return node
}

/** Succeeds if the last expression is not 0, as `let` and `((` do. An error is a failure. */
export function test(sources: readonly Word[], stop: Stop): NodeOf<'ConditionalCommand'> {
  return differs(word(testedValue(sources, stop)), '0')
}

function expansion(source: Word, stop: Stop): WordPart {
  return computedPart(
    function* () {
      return String(yield* evaluate(yield* expand(...source.parts)))
    },
    stop,
    source,
  )
}

/** Precedes each part that has a subscript or an offset with a part that computes it. */
function computeIndexes(parts: readonly WordPart[], stop: Stop): WordPart[] {
  return parts.flatMap((part) => {
    if (part.type !== 'ParameterExpansion') return part

    const { subscript, operation } = part as typeof part & Subscripted
    const setups: WordPart[] = []
    if (subscript !== undefined) {
      const [reference, setup] = computeSubscript(part.parameter, sourceOf(subscript), stop)
      part.parameter = reference
      setups.push(setup)
    }

    for (const bound of operation?.type === 'Substring'
      ? [operation.offset, operation.length]
      : []) {
      if (bound === null || /^\s*([1-9]\d{0,14}|0)?\s*$/.test(bound.originalText ?? '')) continue

      const isOffset = operation?.type === 'Substring' && bound === operation.offset
      const name = newVariable()
      bound.expression = { type: 'ArithVariable', name }
      setups.push(computeBound(name, sourceOf(bound), isOffset ? part.parameter : '', stop))
    }
    return [...setups, part]
  })
}

/** Returns a reference whose subscript is a variable, and the part that sets that variable. */
function computeSubscript(reference: string, source: Word, stop: Stop): [string, WordPart] {
  const [array = ''] = reference.split('[')
  const variable = newVariable()
  const key = source.parts.map((part) =>
    part.type === 'Literal' ? literal(part.value.replaceAll('"', '')) : part,
  )

  function* compute(): Computation<string> {
    const text = yield* expand(...key)
    const index = (yield* attributesOf(array)).includes('A') ? null : yield* evaluate(text)
    if (index !== null && !Number.isSafeInteger(Number(index)))
      throw new UnsupportedCall(`the index ${index} is too large`)
    // The interpreter expands a key twice.
    if (/\$[\w{(]/.test(text)) throw new UnsupportedCall(`the key ${text} has a dollar sign`)

    yield* assign(variable, String(index ?? text))
    return ''
  }
  return [`${array}[$${variable}]`, computedPart(compute, stop, source)]
}

/** An offset before the start of `target` gives an empty result. */
function computeBound(variable: string, source: Word, target: string, stop: Stop): WordPart {
  function* compute(): Computation<string> {
    const value = yield* evaluate(yield* expand(...source.parts))
    const isChecked = value < 0n && /^\w+(\[[^@*]+\])?$/.test(target)
    const length = isChecked ? Array.from(yield* expand(orEmpty(target))).length : Infinity

    yield* assign(variable, String(-value > length ? length : value))
    return ''
  }
  return computedPart(compute, stop, source)
}

/** Bash expands the value before the subscript. */
function computeTargets(node: NodeOf<'SimpleCommand'>, stop: Stop): Command {
  for (const each of node.assignments) {
    const { subscript } = each as Subscripted
    if (subscript === undefined || each.value === null) continue

    const [name, setup] = computeSubscript(each.name, sourceOf(subscript), stop)
    Object.assign(each, { name, value: word(...each.value.parts, setup) })
  }
  return node
}

function newVariable(): string {
  variableCount += 1
  return `__number${variableCount}`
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

        // Only a bad value is the script's error. An invalid expression may have been misparsed.
        const outline = (part: WordPart): string =>
          /Literal|Glob/.test(part.type) ? textOf(part) : 'value'
        for (const { parts } of sources) checkSyntax(parts.map(outline).join(''))
        return '0'
      }
      return String(value)
    },
    stop,
    ...sources,
  )
}

/** The update becomes a part of the condition, so that `continue` reaches it. */
function loop(
  { init, condition, update, body, redirections }: NodeOf<'CStyleFor'>,
  stop: Stop,
): Command {
  const valueOf = (part: typeof init): WordPart =>
    part === null ? literal('1') : expansion(sourceOf(part), stop)

  const hasStarted = newVariable()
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
  return { ...group(withOwnStatus(start), repeat), redirections }
}
