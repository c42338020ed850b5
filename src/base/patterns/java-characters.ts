// Character classes and case folding as java.util.regex.Pattern defines them.

export type CharacterTest = (codePoint: number) => boolean

/** `(?i)` folds only ASCII letters; `(?iu)` folds all letters. */
export type CaseFolding = 'none' | 'ascii' | 'unicode'

// The values of these tables are the contents of JavaScript character classes.
const SHORTHANDS: Readonly<Record<string, string>> = {
  d: '0-9',
  w: '\\w',
  s: ' \\t-\\r',
  h: ' \\t\\xa0\\u1680\\u180e\\u2000-\\u200a\\u202f\\u205f\\u3000',
  v: '\\n-\\r\\x85\\u2028\\u2029',
}
const POSIX_CLASSES: Readonly<Record<string, string>> = {
  Lower: 'a-z',
  Upper: 'A-Z',
  ASCII: '\\0-\\x7f',
  Alpha: 'a-zA-Z',
  Digit: '0-9',
  Alnum: 'a-zA-Z0-9',
  Punct: '!-/:-@\\[-`{-~',
  Graph: '!-~',
  Print: ' -~',
  Blank: ' \\t',
  Cntrl: '\\0-\\x1f\\x7f',
  XDigit: '0-9a-fA-F',
  Space: ' \\t-\\r',
}
/** Written with the prefix `Is`, in any case. */
const UNICODE_PROPERTIES: Readonly<Record<string, string>> = {
  alpha: '\\p{Alphabetic}',
  alphabetic: '\\p{Alphabetic}',
  alnum: '\\p{Alphabetic}\\p{Nd}',
  blank: '\\p{Zs}\\t',
  cntrl: '\\p{Cc}',
  control: '\\p{Cc}',
  digit: '\\p{Nd}',
  graph: '^\\p{Z}\\p{Cc}\\p{Cs}\\p{Cn}',
  letter: '\\p{L}',
  lower: '\\p{Lowercase}',
  lowercase: '\\p{Lowercase}',
  print: '^\\p{Zl}\\p{Zp}\\p{Cc}\\p{Cs}\\p{Cn}',
  punct: '\\p{P}',
  punctuation: '\\p{P}',
  space: '\\p{White_Space}',
  upper: '\\p{Uppercase}',
  uppercase: '\\p{Uppercase}',
  white_space: '\\p{White_Space}',
  whitespace: '\\p{White_Space}',
  xdigit: '\\p{Nd}\\p{Hex_Digit}',
}
/** With `(?i)`, a class of one case stands for all cases. */
const CASELESS: Readonly<Record<string, string>> = {
  'a-z': 'a-zA-Z',
  'A-Z': 'a-zA-Z',
  '\\p{Ll}': '\\p{LC}',
  '\\p{Lu}': '\\p{LC}',
  '\\p{Lt}': '\\p{LC}',
  '\\p{Lowercase}': '\\p{Cased}',
  '\\p{Uppercase}': '\\p{Cased}',
}

/** The class of an escape such as `\d` or `\W`; null for any other letter. */
export function shorthandClass(letter: string): CharacterTest | null {
  const contents = SHORTHANDS[letter.toLowerCase()]
  if (contents === undefined) return null
  return nativeClass(letter in SHORTHANDS ? contents : `^${contents}`)
}

/** The class of `\p{name}`; null if the property is unknown or unsupported. */
export function propertyClass(name: string, folding: CaseFolding): CharacterTest | null {
  const contents = propertyContents(name)
  if (contents === undefined) return null
  try {
    return nativeClass(folding === 'none' ? contents : (CASELESS[contents] ?? contents))
  } catch {
    return null
  }
}

function propertyContents(property: string): string | undefined {
  const [, prefix, name] = /^(Is|gc=|general_category=|sc=|script=)?(\w+)$/.exec(property) ?? []
  if (name === undefined) return undefined
  const lower = name.toLowerCase()
  const script = `\\p{sc=${lower.replaceAll(/(?:^|_)./g, (start) => start.toUpperCase())}}`
  if (prefix === 'sc=' || prefix === 'script=') return script
  if (prefix === 'Is' && Object.hasOwn(UNICODE_PROPERTIES, lower)) return UNICODE_PROPERTIES[lower]
  if (Object.hasOwn(POSIX_CLASSES, name)) return POSIX_CLASSES[name]
  if (/^(?:[CLMNPSZ][a-z]?|LC)$/.test(name)) return `\\p{${name}}`
  return prefix === 'Is' ? script : undefined
}

/** V8 supplies the Unicode tables. A single class applied to one character cannot backtrack. */
function nativeClass(contents: string): CharacterTest {
  const pattern = new RegExp(`[${contents}]`, 'u')
  return (codePoint) => pattern.test(String.fromCodePoint(codePoint))
}

export function singleCharacter(expected: number, folding: CaseFolding): CharacterTest {
  const folded = foldCase(expected, folding)
  return (codePoint) => foldCase(codePoint, folding) === folded
}

export function characterRange(first: number, last: number, folding: CaseFolding): CharacterTest {
  const has: CharacterTest = (codePoint) => codePoint >= first && codePoint <= last
  return (codePoint) =>
    has(codePoint) ||
    has(changeCase(codePoint, 'toUpperCase', folding)) ||
    has(foldCase(codePoint, folding))
}

export function foldCase(codePoint: number, folding: CaseFolding): number {
  return changeCase(changeCase(codePoint, 'toUpperCase', folding), 'toLowerCase', folding)
}

function changeCase(
  codePoint: number,
  method: 'toLowerCase' | 'toUpperCase',
  folding: CaseFolding,
): number {
  if (folding === 'none' || (folding === 'ascii' && codePoint > 0x7f)) return codePoint
  const [first, second] = String.fromCodePoint(codePoint)[method]()
  // Java maps one character to one character, so a sharp s does not become "SS".
  if (second !== undefined && method === 'toUpperCase') return codePoint
  return first?.codePointAt(0) ?? codePoint
}
