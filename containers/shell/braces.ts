// Implements brace expansion. The interpreter truncates ranges, and does not split the results.
import { UnsupportedCall } from '../model/program.ts'
import { stoppingPart, type Stop } from './computed-word.ts'
import { findNodes, literal, word, type NodeOf, type Word, type WordPart } from './syntax-tree.ts'

type Item = NodeOf<'BraceExpansion'>['items'][number]

const MAX_WORDS = 100_000

/** Bash expands `$name{1,2}` to `$name1 $name2`. The tree does not tell `$name` from `${name}`. */
export function markBareNames(tree: unknown, source: string): void {
  const names = new Set(source.match(/(?<=\$)[a-z_]\w*(?=[,{}])/gi))
  for (const node of names.size > 0 ? findNodes(tree, 'ParameterExpansion') : []) {
    if (names.has(node.parameter) && node.operation === null) Object.assign(node, { isBare: true })
  }
}

export function expandBraces(given: Word, stop: Stop): Word[] {
  if (!given.parts.some(({ type }) => type === 'BraceExpansion')) return [given]

  try {
    return combinations(given.parts)
      .filter((parts) => parts.length > 0)
      .map((parts) => word(...parts))
  } catch (error) {
    if (error instanceof UnsupportedCall) return [word(stoppingPart(error.message, stop))]
    throw error
  }
}

function combinations(parts: readonly WordPart[]): WordPart[][] {
  let results: WordPart[][] = [[]]
  for (const part of parts) {
    const endings = part.type === 'BraceExpansion' ? part.items.flatMap(alternatives) : [[part]]
    checkCount(results.length * endings.length)
    results = results.flatMap((start) => endings.map((ending) => join(start, ending)))
  }
  return results
}

function join(start: readonly WordPart[], ending: readonly WordPart[]): WordPart[] {
  const [next] = ending
  if ('isBare' in (start.at(-1) ?? {}) && next?.type === 'Literal' && /^\w/.test(next.value))
    throw new UnsupportedCall('braces extend the name of a variable')
  return [...start, ...ending]
}

function alternatives(item: Item): WordPart[][] {
  if (item.type === 'Range') return range(item).map((text) => [literal(text)])

  // The parser splits at a quoted comma too, which leaves half of the quotes.
  const { parts } = item.word
  const isBroken = (part: WordPart, index: number): boolean =>
    (part.type === 'Literal' && /'|\\$/.test(part.value)) ||
    (part.type === 'DoubleQuoted' && part.parts.length === 0 && index > 0)
  if (parts.some(isBroken)) throw new UnsupportedCall('a quoted comma in braces is not supported')
  return combinations(parts)
}

function range({ start, end, step, startStr, endStr }: Extract<Item, { type: 'Range' }>): string[] {
  const first = BigInt(startStr ?? String(start).charCodeAt(0))
  const last = BigInt(endStr ?? String(end).charCodeAt(0))
  const increment = BigInt(Math.abs(step ?? 1) || 1) * (first > last ? -1n : 1n)
  const length = Number((last - first) / increment) + 1
  checkCount(length)

  const bounds = [startStr ?? '', endStr ?? '']
  const isPadded = bounds.some((text) => /^-?0\d/.test(text))
  const width = isPadded ? Math.max(...bounds.map((text) => text.length)) : 0
  return Array.from({ length }, (_, index) => {
    const value = first + BigInt(index) * increment
    if (startStr === undefined) return String.fromCharCode(Number(value))
    return value < 0n
      ? `-${String(-value).padStart(width - 1, '0')}`
      : String(value).padStart(width, '0')
  })
}

function checkCount(words: number): void {
  if (words > MAX_WORDS) throw new UnsupportedCall('braces expand to over 100,000 words')
}
