/**
 * Returns a function that percent-encodes slashes, control characters, unpaired surrogates and the
 * ASCII characters in `reserved`, as Hive does for partition values. A percent sign is encoded only
 * if it would read as an escape, so different texts stay different and `100%` is unchanged.
 */
export function createEscaper(reserved: string): (text: string) => string {
  const extra = reserved.replaceAll(/./g, (character) => `\\x${hex(character.charCodeAt(0))}`)
  const unsafe = new RegExp(`[/\\\\\\p{Cc}\\p{Cs}${extra}]|%(?=[0-9A-Fa-f]{2})`, 'gu')
  return (text) => text.replace(unsafe, percentEncode)
}

/** Whether `name=text` is a valid path that stays within its parent. It may have several levels. */
export function isSafeUnescaped(text: string, reserved: string): boolean {
  const hasReserved = reserved.split('').some((character) => text.includes(character))
  return !hasReserved && !/\/\.{0,2}(?:\/|$)|[\\\p{Cc}\p{Cs}]/u.test(text)
}

/** Encodes one UTF-16 code unit like UTF-8, even if it is a surrogate. */
function percentEncode(character: string): string {
  const code = character.charCodeAt(0)
  const bytes =
    code < 0x800
      ? [...Buffer.from(character)]
      : [0xe0 | (code >> 12), 0x80 | ((code >> 6) & 0x3f), 0x80 | (code & 0x3f)]
  return bytes.map((byte) => `%${hex(byte)}`).join('')
}

function hex(byte: number): string {
  return byte.toString(16).toUpperCase().padStart(2, '0')
}
