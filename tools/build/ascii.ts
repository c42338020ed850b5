import type MagicString from 'magic-string'

/** V8 retains each script's source. ASCII decodes fastest and takes one byte per character. */
export function escapeNonAscii(text: MagicString): MagicString {
  return text.replaceAll(
    /[\u0080-\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
}
