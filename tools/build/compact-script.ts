// V8 reads every character of a script at least once, and hashes every name, so variables get short
// names and lines lose their indentation. Functions, classes and their members keep their names.
import MagicString from 'magic-string'
import { minifySync } from 'rolldown/utils'
import { escapeNonAscii } from './ascii.ts'
import { mapEdits } from './source-maps.ts'

interface CompactScript {
  readonly code: string
  /** The JSON map of each step, if maps were requested. */
  readonly maps: readonly string[]
}

/** The comment before each source file. The minifier keeps it only if it starts with `!`. */
const FILE_COMMENT = /\/\/!?( \S+\.[cm]?[jt]s\n)/g
/** A letter that replaces `#` while the minifier runs, which has no option to keep private names. */
const PRIVATE = '\u01c2'
const INDENTATION = /^\t+/gm
/** White space that survives the minifier only in template literals, whose tabs must be kept. */
const KEPT_TAB = '\v'

export function compactScript(file: string, source: string, sourcemap: boolean): CompactScript {
  if (/[\v\u01c2]|\\u01c2/i.test(source))
    throw new Error(`Cannot compact ${file}: it contains ${PRIVATE} or a vertical tab`)

  // These replacements move no code, so they need no map.
  const input = source
    .replaceAll('#', PRIVATE)
    .replaceAll(FILE_COMMENT, '//!$1')
    .replaceAll(INDENTATION, (tabs) => KEPT_TAB.repeat(tabs.length))
  const { code, map, errors } = minifySync(file, input, {
    compress: false,
    mangle: { keepNames: true },
    codegen: { removeWhitespace: false, legalComments: 'inline' },
    sourcemap,
  })
  if (errors[0] !== undefined) throw new Error(`Cannot compact ${file}: ${errors[0].message}`)

  const output = code.replaceAll(PRIVATE, '#').replaceAll(FILE_COMMENT, '//$1')
  const text = escapeNonAscii(new MagicString(output).replaceAll(INDENTATION, ''))
  return {
    code: text.toString().replaceAll(KEPT_TAB, '\t'),
    maps: sourcemap ? [JSON.stringify(map), mapEdits(text)] : [],
  }
}
