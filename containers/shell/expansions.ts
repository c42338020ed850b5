// Corrects the places where the interpreter's variables and expansions differ from Bash's.
import { UnsupportedCall } from '../model/program.ts'
import { correctArithmetic, test } from './arithmetic-uses.ts'
import { computedPart, expand, type Computation, type Stop } from './computed-word.ts'
import { correctCondition } from './conditions.ts'
import { splitWord } from './fields.ts'
import {
  ALL_ARGUMENTS,
  findNodes,
  literalOf,
  orEmpty,
  parameter,
  textOf,
  word,
  type Node,
  type NodeOf,
  type Word,
  type WordPart,
} from './syntax-tree.ts'

type Replacement = Extract<
  NodeOf<'ParameterExpansion'>['operation'],
  { type: 'PatternReplacement' }
>

export function correctExpansions(node: Node, stop: Stop): Node {
  const split = (words: readonly Word[]): Word[] => words.flatMap((each) => splitWord(each, stop))
  if (node.type === 'ParameterExpansion') return correctOperation(node, stop)
  if (node.type === 'FunctionDef') return declareLocalArrays(node)
  if (node.type === 'For') return { ...node, words: split(node.words ?? [ALL_ARGUMENTS]) }
  if (node.type === 'ConditionalCommand')
    return { ...node, expression: correctCondition(node.expression, stop) }
  if (node.type !== 'SimpleCommand') return correctArithmetic(node, stop)

  const name = literalOf(node.name) ?? ''
  if (name === 'let') return { ...test(node.args, stop), redirections: node.redirections }
  if (!/^(local|declare|typeset|export|readonly)$/.test(name)) node.args = split(node.args)
  for (const each of node.assignments) {
    const hasKeys = each.array?.some((element) => /^\[.*\]\+?=/s.test(textOf(element)))
    if (each.array !== null && !hasKeys) each.array = split(each.array)
  }
  return correctArithmetic(node, stop)
}

/** The interpreter's `local` does not cover an array that is assigned later. */
function declareLocalArrays(node: NodeOf<'FunctionDef'>): Node {
  const commands = findNodes(node, 'SimpleCommand')
  const declarations = commands.filter(({ name }) => literalOf(name) === 'local')
  const texts = new Set(declarations.flatMap(({ args }) => args.map(literalOf)))

  for (const { name, array } of commands.flatMap(({ assignments }) => assignments)) {
    for (const { args } of array === null || texts.has(`${name}=()`) ? [] : declarations) {
      const index = args.findIndex((arg) => literalOf(arg) === name)
      if (index >= 0) args[index] = word(`${name}=()`)
    }
  }
  return node
}

function correctOperation(node: NodeOf<'ParameterExpansion'>, stop: Stop): Node {
  const { operation } = node
  if (operation?.type === 'Length' && /^[@*]$/.test(node.parameter)) return parameter('#')

  // Bash uses `$'...'` only for control characters, and the interpreter also for a quote.
  if (operation?.type === 'Transform' && operation.operator === 'Q' && /^\w+$/.test(node.parameter))
    return computedPart(function* () {
      const text = yield* expand(orEmpty(node.parameter))
      return text.includes("'") && !/\p{Cc}/u.test(text)
        ? `'${text.replaceAll("'", "'\\''")}'`
        : yield* expand(node)
    }, stop)

  // JavaScript would turn it into SS.
  const exceptSharpS = word({ type: 'Glob', pattern: '[!ß]' })
  if (operation?.type === 'Transform' && operation.operator === 'U')
    return {
      ...node,
      operation: { type: 'CaseModification', direction: 'upper', all: true, pattern: exceptSharpS },
    }
  if (operation?.type === 'CaseModification' && operation.all) operation.pattern ??= exceptSharpS

  return operation?.type === 'PatternReplacement' ? correctReplacement(node, operation, stop) : node
}

function correctReplacement(
  node: NodeOf<'ParameterExpansion'>,
  operation: Replacement,
  stop: Stop,
): Node {
  const { pattern, replacement } = operation
  if (replacement === null) return node

  // `*` matches once, even in an empty text, but not in an unset variable.
  const isWhole = pattern.parts.length === 1 && findNodes(pattern, 'Glob')[0]?.pattern === '*'
  const replace = (text: Word): WordPart => {
    const ifSet = parameter(node.parameter, {
      type: 'UseAlternative',
      word: text,
      checkEmpty: false,
    })
    const change =
      isWhole && /^\w+$/.test(node.parameter)
        ? { all: false, replacement: word(ifSet) }
        : { replacement: text }
    return { ...node, operation: { ...operation, ...change } }
  }

  const unquoted = replacement.parts.filter(
    (part) =>
      (part.type === 'ParameterExpansion' && part.operation?.type !== 'UseAlternative') ||
      (/^(Literal|Glob)$/.test(part.type) && textOf(part).includes('&')),
  )
  function* check(): Computation<string> {
    if (!(yield* expand(...unquoted)).includes('&')) return ''
    if (!(yield* expand(replace(word('\u0001')))).includes('\u0001')) return ''
    throw new UnsupportedCall("an unquoted & in a replacement depends on Bash's version")
  }

  const checks = unquoted.length > 0 ? [computedPart(check, stop)] : []
  return replace(word(...replacement.parts, ...checks))
}
