// The variable syntax of Compose files and their environment files.
import { ConfigError } from '../../src/base/errors.ts'

/** Bounds values that refer to each other, which could otherwise double with every line. */
const MAX_LENGTH = 1024 * 1024
const MAX_DEPTH = 64
const REFERENCE = /\$(?:\$|([A-Za-z_]\w*)|\{([A-Za-z_]\w*)(\}|:?[-+?])|\{)/g

export interface Variables {
  readonly get: (name: string) => string | undefined
  /** Called for a variable that has neither a value nor a default. */
  readonly onUnset: (name: string) => void
}

/** Expands `$A`, `${A}`, `$$` and the operators `-`, `+` and `?`. `where` starts an error message. */
export function interpolate(text: string, variables: Variables, where: string, depth = 0): string {
  const invalid = (): ConfigError =>
    new ConfigError(`${where}: invalid variable reference; write "$$" for a literal "$"`)
  if (depth > MAX_DEPTH) throw invalid()
  const pattern = new RegExp(REFERENCE)
  let [result, position] = ['', 0]
  for (let match = pattern.exec(text); match !== null; match = pattern.exec(text)) {
    const [whole, bare, name = bare, operator = '}'] = match
    result += text.slice(position, match.index)
    if (whole === '$$') {
      result += '$'
    } else if (name === undefined) {
      throw invalid()
    } else if (operator === '}') {
      const value = variables.get(name)
      if (value === undefined) variables.onUnset(name)
      result += value ?? ''
    } else {
      const end = findClosingBrace(text, pattern.lastIndex)
      if (end < 0) throw invalid()
      const operand = text.slice(pattern.lastIndex, end)
      const expand = (): string => interpolate(operand, variables, where, depth + 1)
      const value = variables.get(name)
      const isSet = value !== undefined && (value !== '' || !operator.startsWith(':'))
      if (!isSet && operator.endsWith('?')) {
        throw new ConfigError(`${where}: the variable ${name} is required. ${expand()}`.trim())
      }
      if (operator.endsWith('+')) result += isSet ? expand() : ''
      else result += isSet ? value : expand()
      pattern.lastIndex = end + 1
    }
    position = pattern.lastIndex
    if (result.length > MAX_LENGTH) throw new ConfigError(`${where}: the value exceeds 1 MiB`)
  }
  return result + text.slice(position)
}

function findClosingBrace(text: string, start: number): number {
  let open = 1
  for (let index = start; index < text.length; index += 1) {
    if (text[index] === '{') open += 1
    else if (text[index] === '}' && --open === 0) return index
  }
  return -1
}
