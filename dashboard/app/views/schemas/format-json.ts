/** Shorter JSON reads well on one line. */
const MIN_LENGTH = 48
const MAX_DEPTH = 10
const TOKENS = /"(?:[^"\\]|\\.)*"|\{\s*\}|\[\s*\]|[{}[\],:]|\s+/g

/** Indents a JSON object or array. Numbers, escapes and repeated names stay as they were written. */
export function formatJson(text: string): string {
  if (text.length < MIN_LENGTH || !/^\s*[{[]/.test(text)) return text
  try {
    JSON.parse(text)
  } catch {
    return text
  }
  let depth = 0
  const newLine = (change: number): string => {
    depth += change
    return `\n${'  '.repeat(Math.min(depth, MAX_DEPTH))}`
  }
  return text.replaceAll(TOKENS, (token) => {
    if (token === '{' || token === '[') return token + newLine(1)
    if (token === '}' || token === ']') return newLine(-1) + token
    if (token === ',') return token + newLine(0)
    return token === ':' ? ': ' : token.trim()
  })
}
