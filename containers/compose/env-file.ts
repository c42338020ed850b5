// Reads `.env` and `env_file` files. Node's `parseEnv` has no interpolation and skips bad lines.
import { ConfigError } from '../../src/base/errors.ts'
import { readLimitedText } from '../../src/real/input-file.ts'
import { interpolate, type Variables } from './interpolation.ts'

const NAME = /^\s*(?:export\s+)?([\p{L}\d_.[\]-]+)\s*(?:[=:]\s*|$)/u
const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  $: '$$',
  '"': '"',
  '\\': '\\',
}

/**
 * Adds the file's entries to `entries`. A value may refer to `outer` and to earlier entries. The
 * `raw` format has no quotes or variables. Errors never quote a line, which may hold a secret.
 */
export function readEnvFile(
  { path, isRaw = false }: { readonly path: string; readonly isRaw?: boolean },
  outer: Variables,
  entries: Map<string, string>,
): void {
  const variables = { ...outer, get: (name: string) => outer.get(name) ?? entries.get(name) }
  const lines = readLimitedText(path).split(/\r\n?|\n/)
  for (let index = 0; index < lines.length; index += 1) {
    const line = lines[index] ?? ''
    if (/^\s*(#|$)/.test(line)) continue
    const where = `${path}:${index + 1}`
    const [head, name] = NAME.exec(line) ?? []
    if (head === undefined || name === undefined) {
      throw new ConfigError(`${where}: expected NAME=value`)
    }
    const rest = line.slice(head.length)
    const quote = rest.charAt(0)
    if (!/[=:]/.test(head)) {
      const inherited = outer.get(name)
      if (inherited !== undefined) entries.set(name, inherited)
    } else if (isRaw) {
      entries.set(name, line.slice(line.indexOf('=') + 1))
    } else if (quote === '"' || quote === "'") {
      const parts = [rest.slice(1)]
      while (findQuote(parts.at(-1) ?? '', quote) < 0) {
        const next = lines[++index]
        if (next === undefined) throw new ConfigError(`${where}: the quote is never closed`)
        parts.push(next)
      }
      const text = parts.join('\n')
      const end = findQuote(text, quote)
      if (!/^\s*(#|$)/.test(text.slice(end + 1))) {
        throw new ConfigError(`${where}: unexpected text after the closing quote`)
      }
      const quoted = text.slice(0, end)
      const unescape = (all: string, character: string): string => ESCAPES[character] ?? all
      entries.set(
        name,
        quote === "'"
          ? quoted.replaceAll("\\'", "'")
          : interpolate(quoted.replaceAll(/\\(.)/g, unescape), variables, where),
      )
    } else {
      entries.set(name, interpolate(rest.replace(/ #.*/, '').trimEnd(), variables, where))
    }
  }
}

function findQuote(text: string, quote: string): number {
  for (let index = 0; index < text.length; index += 1) {
    if (text[index] === quote) return index
    if (text[index] === '\\') index += 1
  }
  return -1
}
