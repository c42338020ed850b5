// Indentation is about 7% of the bundle. Without it, stack traces still have their names and lines.
import MagicString from 'magic-string'
import { parseSync } from 'rolldown/utils'
import { walk, type SyntaxNode } from './syntax-tree.ts'

/** Removes the tabs at the start of each line, unless they are part of a string or template. */
export function removeIndentation(file: string, code: string): MagicString {
  const { program, errors } = parseSync(file, code, { sourceType: 'unambiguous' })
  if (errors[0] !== undefined) throw new Error(`Cannot parse ${file}: ${errors[0].message}`)

  const isText = new Uint8Array(code.length)
  walk(program as unknown as SyntaxNode, ({ type, start, end }) => {
    if (type === 'TemplateLiteral' || type === 'Literal') isText.fill(1, start, end)
  })

  const text = new MagicString(code)
  for (const { 0: tabs, index } of code.matchAll(/^\t+/gm)) {
    if (isText[index] === 0) text.remove(index, index + tabs.length)
  }
  return text
}
