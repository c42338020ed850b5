// V8 reads every character of a script at least once, and hashes every name. Short variable names
// and no indentation save about a tenth of that work. Functions, classes and their members keep
// their names, and statements their lines, so stack traces stay useful.
import { parseAst } from 'rolldown/parseAst'
import { minifySync } from 'rolldown/utils'
import { escapeNonAscii } from './ascii.ts'
import { walk, type AstNode } from './cacheable-chunk.ts'

/** The comment before each source file. The minifier keeps it only if it starts with `!`. */
const FILE_COMMENT = /\/\/!?( \S+\.[cm]?[jt]s\n)/g
/** Replaces `#` while the minifier runs, which has no option to keep private names. */
const PRIVATE = '$private$'

export function compactScript(path: string, source: string): string {
  const privateNames = new Set(findNodes(source, 'PrivateIdentifier').map(({ start }) => start))
  const input = source
    .replaceAll('#', (sign, at: number) => (privateNames.has(at) ? PRIVATE : sign))
    .replaceAll(FILE_COMMENT, '//!$1')
  const { code, errors } = minifySync(path, input, {
    compress: false,
    mangle: { keepNames: true },
    codegen: { removeWhitespace: false, legalComments: 'inline' },
  })
  if (errors[0] !== undefined) throw new Error(`Cannot compact ${path}: ${errors[0].message}`)
  const texts = findNodes(code, 'TemplateElement').filter(({ start, end }) =>
    code.slice(start, end).includes('\n'),
  )
  const isText = (at: number): boolean => texts.some(({ start, end }) => at > start && at < end)
  const output = code
    .replaceAll(/^\t+/gm, (tabs, at: number) => (isText(at) ? tabs : ''))
    .replaceAll(FILE_COMMENT, '//$1')
    .replaceAll(PRIVATE, '#')
  return escapeNonAscii(output)
}

function findNodes(code: string, type: string): readonly AstNode[] {
  const found: AstNode[] = []
  walk(parseAst(code), (node) => {
    if (node.type === type) found.push(node)
  })
  return found
}
