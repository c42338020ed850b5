// Splits a word into fields. The interpreter loses separators and empty fields between a word's parts.
import {
  assign,
  computedPart,
  expand,
  isComputed,
  type Computation,
  type Stop,
} from './computed-word.ts'
import { TEXT_MARK } from './library-utilities.ts'
import {
  findNodes,
  parameter,
  quoted,
  simpleCommand,
  statement,
  subshell,
  substitution,
  word,
  type NodeOf,
  type Word,
  type WordPart,
} from './syntax-tree.ts'

/** Only expansions are split, and quoted text is not a glob. A `break` separates list elements. */
interface Segment {
  readonly kind: 'quoted' | 'literal' | 'expansion' | 'break'
  readonly text: string
}

const BREAK: Segment = { kind: 'break', text: '' }
const WILDCARD = /([*?]|\[[^\]$'"]+\])/
const COUNT = { type: 'ArithVariable', name: '__field_count' } as const
/** `"${__fields[@]:0:__field_count}"` */
const FIELDS = quoted(
  parameter('__fields[@]', {
    type: 'Substring',
    offset: { type: 'ArithmeticExpression', expression: { type: 'ArithNumber', value: 0 } },
    length: { type: 'ArithmeticExpression', expression: COUNT },
  }),
)

/** Returns the word itself, or a word that computes the fields and one that expands to them. */
export function splitWord(given: Word, stop: Stop): Word[] {
  if (!isMishandled(given)) return [given]

  function* compute(): Computation<string> {
    const segments = yield* segmentsOf(given.parts, 'literal')
    const separators = yield* expand(
      parameter('IFS', { type: 'DefaultValue', word: word(' \t\n'), checkEmpty: false }),
    )

    const texts: string[] = []
    for (const field of split(segments, separators)) texts.push(...(yield* expandPaths(field)))

    for (const [index, text] of texts.entries()) yield* assign('__fields', text, String(index))
    yield* assign(COUNT.name, String(texts.length))
    return ''
  }
  return [word(computedPart(compute, stop, given)), word(FIELDS)]
}

function isMishandled({ parts }: Word): boolean {
  const inner = parts.flatMap((part) => (part.type === 'DoubleQuoted' ? part.parts : []))
  if (inner.find(isList)?.operation?.type === 'CaseModification') return true

  // It may expand such a part before the computed part that supplies its subscript or offset.
  const isSpecial = (part: WordPart): boolean =>
    part.type === 'ParameterExpansion' &&
    !isComputed(part) &&
    (part.operation !== null || isList(part))
  if (inner.some(isSpecial) && inner.some(isComputed)) return true

  const isSplit = ({ type }: WordPart): boolean => /^(Parameter|Command)/.test(type)
  const isQuoted = ({ type }: WordPart): boolean => /Quoted|Escaped/.test(type)
  const isWildcard = (part: WordPart): boolean => part.type === 'Glob' && part.pattern.length === 1
  if (parts.some(isWildcard) && parts.some(isQuoted)) return true

  const hasQuotedWord = (part: WordPart): boolean => {
    const operation = part.type === 'ParameterExpansion' ? part.operation : null
    return (
      operation !== null && 'word' in operation && operation.word?.parts.some(isQuoted) === true
    )
  }
  return parts.some(
    (part) => isSplit(part) && !isComputed(part) && (parts.length > 1 || hasQuotedWord(part)),
  )
}

function isList(part: WordPart): part is NodeOf<'ParameterExpansion'> {
  if (part.type !== 'ParameterExpansion') return false

  const { operation } = part
  if (operation !== null && 'star' in operation) return !operation.star
  return /^@$|\[@\]$/.test(part.parameter) && operation?.type !== 'Length'
}

/** The word of `${name:-word}` or `${name:+word}`. */
function alternativeOf(part: WordPart): Word | undefined {
  const operation = part.type === 'ParameterExpansion' && !isComputed(part) ? part.operation : null
  const hasWord = operation?.type === 'DefaultValue' || operation?.type === 'UseAlternative'
  return hasWord ? operation.word : undefined
}

/** `kind` applies to the plain text among the parts. */
function* segmentsOf(parts: readonly WordPart[], kind: Segment['kind']): Computation<Segment[]> {
  let segments: Segment[] = []
  for (const part of parts) segments = segments.concat(yield* segmentsOfPart(part, kind))
  return segments
}

function* segmentsOfPart(part: WordPart, kind: Segment['kind']): Computation<Segment[]> {
  if (part.type === 'Literal') return [{ kind, text: part.value }]
  if (part.type === 'Glob') return [{ kind, text: yield* expand(part) }]
  if (part.type === 'TildeExpansion')
    return [{ kind: 'quoted', text: (yield* listOf(part)).join() }]
  if (part.type === 'DoubleQuoted' && part.parts.some(isList))
    return yield* segmentsOf(part.parts, 'quoted')

  const isQuoted = kind === 'quoted' || !/^(Parameter|Command)/.test(part.type)
  const valueKind = isQuoted ? 'quoted' : 'expansion'
  const alternative = alternativeOf(part)
  if (!isQuoted && alternative !== undefined && (yield* usesAlternative(part)))
    return yield* segmentsOf(alternative.parts, 'expansion')

  if (isList(part))
    return (yield* elementsOf(part)).flatMap((text, index) =>
      index === 0 ? { kind: valueKind, text } : [BREAK, { kind: valueKind, text }],
    )

  const text = yield* expand(part)
  return [{ kind: isComputed(part) && text === '' ? 'literal' : valueKind, text }]
}

function* usesAlternative(part: WordPart): Computation<boolean> {
  const { parameter: name, operation } = part as NodeOf<'ParameterExpansion'>
  const checkEmpty = operation !== null && 'checkEmpty' in operation && operation.checkEmpty
  const test = parameter(name, { type: 'UseAlternative', word: word('set'), checkEmpty })
  return ((yield* expand(test)) === 'set') === (operation?.type === 'UseAlternative')
}

/** The interpreter joins the elements of `"${list[@]^^}"`. */
function* elementsOf(list: NodeOf<'ParameterExpansion'>): Computation<string[]> {
  if (list.operation?.type !== 'CaseModification') return yield* listOf(quoted(list))

  const elements: string[] = []
  for (const element of yield* listOf(quoted(parameter(list.parameter)))) {
    yield* assign('__element', element)
    elements.push(yield* expand(parameter('__element', list.operation)))
  }
  return elements
}

/** The fields that the interpreter makes of a word. It would damage a pattern that matches no file. */
function* listOf(...parts: readonly WordPart[]): Computation<string[]> {
  const status = yield* expand(parameter('?'))
  const print = simpleCommand('/usr/bin/printf', word(`%s${TEXT_MARK}`), word('_'), word(...parts))
  const commands = [
    simpleCommand('shopt', word('-s'), word('nullglob')),
    print,
    simpleCommand('exit', word(status)),
  ]

  const text = yield* expand(substitution(subshell(...commands.map(statement))))
  return text.split(TEXT_MARK).slice(1, -1)
}

function split(segments: readonly Segment[], separators: string): Segment[][] {
  const escape = (text: string): string => text.replaceAll(/[-\\\]^]/g, '\\$&')
  const blank = `[${separators.replaceAll(/[^ \t\n]/g, '')}]`
  const other = `[${escape(separators.replaceAll(/[ \t\n]/g, ''))}]`
  const delimiter = new RegExp(`(${blank}*${other}${blank}*|${blank}+)`, 'u')

  const fields: Segment[][] = []
  let field: Segment[] = []
  let followsBlank = false
  for (const { kind, text: whole } of segments) {
    const pieces = kind === 'expansion' ? whole.split(delimiter) : [whole]
    for (const [index, text] of pieces.entries()) {
      if (index % 2 === 0 && kind !== 'break') {
        if (text !== '' || kind === 'quoted') field.push({ kind, text })
        continue
      }

      // A separator other than a blank ends even an empty field.
      const isBlank = /^[ \t\n]*$/.test(text)
      if (field.length > 0 || (!isBlank && !followsBlank)) fields.push(field)
      followsBlank = isBlank && (followsBlank || field.length > 0)
      field = []
    }
  }
  return field.length > 0 ? [...fields, field] : fields
}

function* expandPaths(field: readonly Segment[]): Computation<string[]> {
  const text = field.map((segment) => segment.text).join('')
  const parts = field.flatMap(({ kind, text: whole }) =>
    (kind === 'quoted' ? [whole] : whole.split(WILDCARD)).map((value, index): WordPart =>
      index % 2 === 0 ? { type: 'SingleQuoted', value } : { type: 'Glob', pattern: value },
    ),
  )
  if (findNodes(parts, 'Glob').length === 0) return [text]

  const options = yield* expand(parameter('SHELLOPTS'), parameter('BASHOPTS'))
  const paths = options.includes('noglob') ? [] : yield* listOf(...parts)
  return paths.length > 0 || options.includes('nullglob') ? paths : [text]
}
