const MAX_COUNT = 1000
const TOKEN = new RegExp(
  [
    /\\Q.*?(?:\\E|$)|\\./, // A quotation or an escape.
    /\[\^?\]?(?:\[:\^?\w+:\]|\\.|[^\]])*\]?/, // A class.
    /\((?:\?P?<\w+>)?/, // The start of a group.
    /\)(?:\{(0|[1-9]\d*)(?:,(0|[1-9]\d*|))?\})?/, // The end of a group, with its count.
    /./,
  ]
    .map(({ source }) => source)
    .join('|'),
  'gs',
)

/**
 * Writes out the counted repetitions of groups: `(a{9}){2}` becomes two copies of `(a{9})`. The
 * result matches the same texts. Returns null if it would be longer than `maxLength`.
 */
export function unrollGroupRepeats(source: string, maxLength: number): string | null {
  const groupStarts: number[] = []
  let result = ''
  for (const [token, minText, maxText = minText] of source.matchAll(TOKEN)) {
    const start = token.startsWith(')') ? groupStarts.pop() : undefined
    const min = Number(minText)
    const max = maxText === '' ? min : Number(maxText)
    if (token.startsWith('(')) {
      groupStarts.push(result.length)
      // The name is dropped, because the copies of a group cannot share it.
      result += '('
    } else if (start !== undefined && min <= max && max <= MAX_COUNT) {
      const group = `${result.slice(start)})`
      if (result.length + group.length * max > maxLength) return null
      const optional = maxText === '' ? `${group}*` : `${group}?`.repeat(max - min)
      // The final count keeps the meaning of a quantifier that follows.
      result = `${result.slice(0, start)}(?:${group.repeat(min)}${optional}){1}`
    } else {
      result += token
    }
  }
  return result
}
