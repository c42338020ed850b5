// Corrects the places where the interpreter's variables and expansions differ from Bash's.
import { isUtf8 } from 'node:buffer'
import { UnsupportedCall } from '../model/program.ts'
import { attributesOf } from './arithmetic.ts'
import { correctArithmetic, integerValue, test } from './arithmetic-uses.ts'
import {
  assign,
  computedPart,
  expand,
  isComputed,
  stoppingPart,
  type Computation,
  type Stop,
} from './computed-word.ts'
import {
  ALL_ARGUMENTS,
  assignment,
  differs,
  findNodes,
  group,
  literalOf,
  namesIn,
  orEmpty,
  parameter,
  setVariables,
  textOf,
  word,
  type Command,
  type Node,
  type NodeOf,
  type Word,
  type WordPart,
} from './syntax-tree.ts'

const STATUS_VARIABLE = '__status'

/** `integers` has the names that a script declares with `-i`. */
export function correctExpansions(node: Node, integers: ReadonlySet<string>, stop: Stop): Node {
  if (node.type === 'ParameterExpansion') return correctOperation(node, stop)
  if (node.type === 'FunctionDef') return correctLocals(node, stop)
  if (node.type === 'For')
    return {
      ...node,
      words: node.words?.flatMap((each) => checkSplitting(checkList(each, stop), stop)) ?? [
        ALL_ARGUMENTS,
      ],
    }
  if (node.type === 'ConditionalCommand') {
    const condition = correctArithmetic(node, stop) as Command
    const copies = copyStatus(condition)
    return copies.length > 0 ? group(setVariables(...copies), condition) : condition
  }
  if (node.type !== 'SimpleCommand') return correctArithmetic(node, stop)

  const name = literalOf(node.name) ?? ''
  if (name === 'let') return { ...test(node.args, stop), redirections: node.redirections }
  if (!/^(local|declare|typeset|export|readonly|\[|test)$/.test(name))
    node.args = node.args.flatMap((each) => checkSplitting(each, stop))
  if (name !== 'echo') node.args = node.args.map((each) => checkList(each, stop))
  if (/^(local|declare|typeset)$/.test(name))
    node.args = node.args.map((each) => declareInteger(each, node, stop))
  for (const each of node.assignments) {
    each.array &&= each.array.flatMap((element) => checkSplitting(checkList(element, stop), stop))
    if (each.value !== null && integers.has(each.name))
      each.value = word(integerValue(each.name, each.value, stop))
  }

  node.assignments.unshift(...copyStatus(node))
  return node
}

export function findIntegers(tree: unknown): string[] {
  return findNodes(tree, 'SimpleCommand')
    .filter(declaresIntegers)
    .flatMap(({ args }) => args.flatMap((arg) => /^\w+/.exec(textOf(arg)) ?? []))
}

/** `read` and `mapfile` make a character of each byte. `command` is one of them. */
export function decodeAfter(command: NodeOf<'SimpleCommand'>, stop: Stop): Command {
  const operands = command.args
    .map((arg) => textOf(arg).trim())
    .filter((text) => /^[a-z_]\w*$/i.test(text))
  const names = [...operands, literalOf(command.name) === 'read' ? 'REPLY' : 'MAPFILE']
  const status = computedPart(function* () {
    const exitCode = yield* expand(parameter('?'))
    for (const name of names) yield* decode(name)
    return exitCode
  }, stop)
  return group(command, differs(word(status), '[1-9]*'))
}

function* decode(name: string): Computation<void> {
  if (!/[\x80-\xff]/.test(yield* expand(parameter(`${name}[@]`)))) return

  const isArray = (yield* attributesOf(name)).includes('a')
  const keys = isArray
    ? (yield* expand(parameter('', { type: 'ArrayKeys', array: name, star: false }))).split(' ')
    : [undefined]
  for (const key of keys) {
    const bytes = Buffer.from(
      yield* expand(parameter(key === undefined ? name : `${name}[${key}]`)),
      'latin1',
    )
    if (isUtf8(bytes)) yield* assign(name, String(bytes), key)
    else if (name !== 'REPLY') throw new UnsupportedCall(`the text for ${name} is not UTF-8`)
  }
}

/** The interpreter's `local` ignores `-i`, and does not cover an array that is assigned later. */
function correctLocals(node: NodeOf<'FunctionDef'>, stop: Stop): Node {
  const commands = findNodes(node, 'SimpleCommand')
  const declarations = commands.filter(({ name }) => literalOf(name) === 'local')
  const integers = findIntegers(declarations)

  for (const each of commands.flatMap(({ assignments }) => assignments)) {
    for (const { args } of each.array === null ? [] : declarations) {
      const index = args.findIndex((arg) => literalOf(arg) === each.name)
      if (index >= 0) args[index] = word(`${each.name}=()`)
    }
    if (each.value === null || !integers.includes(each.name)) continue

    const source = word(each.append ? `${each.name} + (0 + ` : '(0 + ', ...each.value.parts, ')')
    Object.assign(each, { append: false, value: word(integerValue(null, source, stop)) })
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

  // An offset before the start gives an empty result.
  if (operation?.type === 'Substring' && /^\w+$/.test(node.parameter)) {
    const { expression: left, originalText = '' } = operation.offset
    const length = { type: 'ArithBracedExpansion', content: `#${node.parameter}` } as const
    const right = { type: 'ArithUnary', operator: '-', operand: length, prefix: true } as const
    const condition = { type: 'ArithBinary', operator: '<', left, right } as const
    const expression = {
      type: 'ArithTernary',
      condition,
      consequent: length,
      alternate: left,
    } as const
    if (/(?<!-)-(?!-)/.test(originalText)) operation.offset = { ...operation.offset, expression }
  }

  const replacement = operation?.type === 'PatternReplacement' ? operation.replacement : null
  const unquoted =
    replacement?.parts.filter(
      (part) =>
        part.type === 'ParameterExpansion' ||
        (/^(Literal|Glob)$/.test(part.type) && textOf(part).includes('&')),
    ) ?? []
  if (unquoted.length > 0) {
    const check = computedPart(function* () {
      if (!(yield* expand(...unquoted)).includes('&')) return ''

      const marked = { ...operation, replacement: word('\u0001') } as typeof operation
      if (!(yield* expand(parameter(node.parameter, marked))).includes('\u0001')) return ''
      throw new UnsupportedCall("an unquoted & in a replacement depends on Bash's version")
    }, stop)
    replacement?.parts.push(check)
  }

  // `*` matches once, even in an empty text, but not in an unset variable.
  if (
    operation?.type === 'PatternReplacement' &&
    operation.replacement !== null &&
    /^\w+$/.test(node.parameter)
  ) {
    const [first, second] = operation.pattern.parts
    if (first?.type !== 'Glob' || first.pattern !== '*' || second !== undefined) return node

    const ifSet = parameter(node.parameter, {
      type: 'UseAlternative',
      word: operation.replacement,
      checkEmpty: false,
    })
    return { ...node, operation: { ...operation, all: false, replacement: word(ifSet) } }
  }
  return node
}

/**
 * The interpreter splits a variable wrongly if it has a quoted default, shares its word with a
 * substitution, or has a space where it adjoins another part. A word that expands to nothing checks the value first.
 */
function checkSplitting(given: Word, stop: Stop): Word[] {
  const isQuoted = ({ type }: WordPart): boolean => type.endsWith('Quoted')
  const hasCommand = namesIn(given).some((name) => name !== '')

  const checks = given.parts.flatMap((part, index) => {
    if (part.type !== 'ParameterExpansion') return []

    const { operation } = part
    const isDefault = operation?.type === 'DefaultValue' || operation?.type === 'AssignDefault'
    const isMixed = hasCommand && operation === null
    const edges = [
      index > 0 && '^\\s',
      given.parts[index + 1]?.type === 'ParameterExpansion' && '\\s$',
    ].filter((edge) => edge !== false && operation === null && /^\w+$/.test(part.parameter))
    const hasQuotedDefault = isDefault && operation.word.parts.some(isQuoted)
    if (!isMixed && !hasQuotedDefault && edges.length === 0) return []

    const assigned = operation?.type === 'AssignDefault' ? textOf(operation.word).trim() : ''
    const wrongIfMixed = given.parts.some(isQuoted) ? /^\s|\s$|^$/ : /^\s|\s$/
    const wrong = isMixed
      ? wrongIfMixed
      : hasQuotedDefault
        ? /[\s*?[]/
        : new RegExp(edges.join('|'))
    const check = computedPart(function* () {
      if (!wrong.test((yield* expand(orEmpty(part.parameter))) || assigned)) return ''
      throw new UnsupportedCall(`this use of ${part.parameter} needs double quotes`)
    }, stop)
    return word(check)
  })
  return [...checks, ...checkEmptyWord(given, stop)]
}

/** The interpreter drops `"$a"$b` or `""$(b)` if it is empty, although the word has quotes. */
function checkEmptyWord(given: Word, stop: Stop): Word[] {
  const inner = given.parts.flatMap((part) => (part.type === 'DoubleQuoted' ? part.parts : [part]))
  const isMixed = [/Quoted/, /Parameter|Command/].every((kind) =>
    given.parts.some(({ type }) => kind.test(type)),
  )
  const command = given.parts.findLast(({ type }) => type === 'CommandSubstitution')
  const mayBeEmpty = (part: WordPart): boolean =>
    ('value' in part && part.value === '') ||
    (part.type === 'ParameterExpansion' && part.operation === null) ||
    (part.type === 'CommandSubstitution' && command !== undefined)
  if (!isMixed || !inner.every(mayBeEmpty)) return [given]

  const variables = inner.flatMap((part) =>
    part.type === 'ParameterExpansion' ? orEmpty(part.parameter) : [],
  )
  const sources = command === undefined ? [] : [word(command)]

  // The check replaces a substitution, which must run only once.
  const check = computedPart(
    function* () {
      const text = yield* expand(...sources.flatMap(({ parts }) => parts))
      if (text !== '' || (yield* expand(...variables)) !== '') return text
      throw new UnsupportedCall('this empty word needs double quotes around all of its parts')
    },
    stop,
    ...sources,
  )
  return command === undefined
    ? [word(check), given]
    : [word(...given.parts.map((part) => (part === command ? check : part)))]
}

/** The interpreter joins the elements of `"${list[@]^^}"`. */
function checkList(given: Word, stop: Stop): Word {
  const isJoined = given.parts
    .flatMap((part) => (part.type === 'DoubleQuoted' ? part.parts : []))
    .some(
      (part) =>
        part.type === 'ParameterExpansion' &&
        /^@$|\[@\]$/.test(part.parameter) &&
        part.operation?.type === 'CaseModification',
    )
  return isJoined ? word(stoppingPart('changing the case of a list is not supported', stop)) : given
}

function declaresIntegers({ name, args }: NodeOf<'SimpleCommand'>): boolean {
  return /^(local|declare|typeset) (-\w+ )*-\w*i/.test(textOf([name, args]))
}

function declareInteger(arg: Word, command: NodeOf<'SimpleCommand'>, stop: Stop): Word {
  const [first, ...rest] = arg.parts
  const [, name, start = ''] = (first?.type === 'Literal' && /^(\w+)=(.*)/s.exec(first.value)) || []
  if (name === undefined || !declaresIntegers(command)) return arg
  return word(`${name}=`, integerValue(null, word(start, ...rest), stop))
}

/** A computed part resets `$?`, so the command's words get a copy. Returns its assignment, if any. */
function copyStatus(node: Command): NodeOf<'SimpleCommand'>['assignments'] {
  const substitutions = findNodes(node, 'CommandSubstitution')
  const computed = substitutions.filter(isComputed)
  // A command in arithmetic sets the exit code for the words after it.
  if (computed.length === 0 || namesIn(computed).some((name) => name !== '')) return []

  const inner = new Set(
    findNodes(
      substitutions.filter((each) => !isComputed(each)),
      'ParameterExpansion',
    ),
  )
  const uses = findNodes(node, 'ParameterExpansion').filter(
    (use) => use.parameter === '?' && !inner.has(use),
  )
  for (const use of uses) use.parameter = STATUS_VARIABLE
  return uses.length > 0 ? [assignment(STATUS_VARIABLE, parameter('?'))] : []
}
