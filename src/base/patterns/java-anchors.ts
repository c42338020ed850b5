// Line and word boundaries as java.util.regex.Pattern defines them in Java 17.

/** Tests a position in a text of code points. `previousEnd` is where the last match ended. */
export type AnchorTest = (text: readonly number[], at: number, previousEnd: number) => boolean

const LF = 0x0a
const CR = 0x0d
const OTHER_TERMINATORS: ReadonlySet<number> = new Set([CR, 0x85, 0x2028, 0x2029])
/** The longest run of combining marks in stream-safe text (Unicode Standard Annex 15). */
const MAX_COMBINING_MARKS = 30

/** With the flag `d` (UNIX_LINES), only LF ends a line. */
export function isLineTerminator(codePoint: number | undefined, flags: string): boolean {
  return codePoint === LF || (OTHER_TERMINATORS.has(codePoint ?? 0) && !flags.includes('d'))
}

/** The anchor `^`. */
export function lineStart(flags: string): AnchorTest {
  if (!flags.includes('m')) return (_text, at) => at === 0
  return (text, at) =>
    at < text.length &&
    (at === 0 || (isLineTerminator(text[at - 1], flags) && !isCrLf(text, at - 1, flags)))
}

/** The anchor `$`. Without the flag `m`, it still matches before a final line terminator. */
export function lineEnd(flags: string): AnchorTest {
  return (text, at) => {
    if (at === text.length) return true
    if (!isLineTerminator(text[at], flags) || isCrLf(text, at - 1, flags)) return false
    return flags.includes('m') || at + (isCrLf(text, at, flags) ? 2 : 1) === text.length
  }
}

/** The anchor of an escape such as `\A` or `\b`; null for any other letter. */
export function escapedAnchor(letter: string, flags: string): AnchorTest | null {
  switch (letter) {
    case 'A':
      return lineStart('')
    case 'Z':
      return lineEnd(flags.replaceAll('m', ''))
    case 'z':
      return (text, at) => at === text.length
    case 'G':
      return (_text, at, previousEnd) => at === previousEnd
    case 'b':
      return (text, at) => isWordCharacter(text, at - 1) !== isWordCharacter(text, at)
    case 'B':
      return (text, at) => isWordCharacter(text, at - 1) === isWordCharacter(text, at)
    default:
      return null
  }
}

function isCrLf(text: readonly number[], at: number, flags: string): boolean {
  return text[at] === CR && text[at + 1] === LF && !flags.includes('d')
}

/** A combining mark belongs to the word of the letter or digit that it follows. */
function isWordCharacter(text: readonly number[], at: number): boolean {
  const character = (index: number): string => String.fromCodePoint(text[index] ?? 0)
  let base = at
  while (at - base < MAX_COMBINING_MARKS && /\p{Mn}/u.test(character(base))) base -= 1
  return character(at) === '_' || /[\p{L}\p{Nd}]/u.test(character(base))
}
