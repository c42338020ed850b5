/** Formats JSON like YAML, which needs fewer lines and columns in the narrow inspector. */
export function outline(json: string): string {
  return linesOf(JSON.parse(json)).join('\n')
}

function linesOf(value: unknown): readonly string[] {
  if (isInline(value)) return [JSON.stringify(value)]
  if (Array.isArray(value)) {
    return value.flatMap((item) => linesOf(item).map((line, i) => (i === 0 ? '- ' : '  ') + line))
  }
  return Object.entries(value as object).flatMap(([key, item]) => {
    // The names of record headers can be any text.
    const name = /^[\w.-]+$/.test(key) ? key : JSON.stringify(key)
    if (isInline(item)) return `${name}: ${JSON.stringify(item)}`
    const indent = Array.isArray(item) ? '' : '  '
    return [`${name}:`, ...linesOf(item).map((line) => indent + line)]
  })
}

function isInline(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return true
  return Array.isArray(value) ? value.every(isInline) : Object.keys(value).length === 0
}
