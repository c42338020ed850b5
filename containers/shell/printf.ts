// Implements Bash's `printf`. The interpreter uses 32-bit integers, doubles and character counts.
import { reject } from './library-utilities.ts'

const ESCAPE = String.raw`\\(?:[0-7]{1,3}|x[\da-fA-F]{1,2}|u[\da-fA-F]{1,4}|U[\da-fA-F]{1,8}|[abeEfnrtv\\"'?])`
const DIRECTIVE = new RegExp(
  String.raw`${ESCAPE}|%([-+ #0]*)(\*|\d*)(?:\.(\*|\d*))?[hl]*(.?)`,
  'gs',
)
/** In the argument of `%b`, an octal number may have a leading zero, and quotes are not escaped. */
const ARGUMENT_ESCAPE = new RegExp(String.raw`\\0[0-7]{0,3}|(?!\\["'?])${ESCAPE}`, 'g')
const CONTROLS: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  e: '\x1b',
  E: '\x1b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
}
const RADIXES: Readonly<Record<string, number>> = { d: 10, i: 10, u: 10, o: 8, x: 16, X: 16 }
const MAX_WIDTH = 2 ** 20

/** The text of this module has one character for each byte. */
function toBytes(text: string): string {
  return Buffer.from(text).toString('latin1')
}

/** Repeats the format until it has used all arguments. Throws `UnsupportedCall`. */
export function formatAll(format: string, args: readonly string[]): Buffer {
  let used = 0
  const next = (): string => args[used++] ?? ''
  const replace = (
    text: string,
    flags?: string,
    width = '',
    precision?: string,
    type = '',
  ): string => {
    if (flags === undefined) return unescape(text)
    if (text === '%%') return '%'

    const size = Number(width === '*' ? next() : width)
    const digits = precision === undefined ? -1 : Number(precision === '*' ? next() : precision)
    if (!(Math.abs(size) + digits < MAX_WIDTH)) reject('printf', text)

    const [prefix, body] = convert(type, next(), flags, digits)
    if (flags.includes('-') || size < 0) return (prefix + body).padEnd(Math.abs(size))

    const hasZeros = flags.includes('0') && (type in RADIXES ? digits < 0 : /[feg]/i.test(type))
    return (prefix + body.padStart(hasZeros ? size - prefix.length : 0, '0')).padStart(size)
  }

  let output = ''
  const hasMore = (): boolean => used > 0 && used < args.length
  do output += toBytes(format).replaceAll(DIRECTIVE, replace)
  while (hasMore())
  return Buffer.from(output, 'latin1')
}

function unescape(sequence: string): string {
  const letter = sequence.charAt(1)
  if (/\d/.test(letter)) return String.fromCharCode(Number.parseInt(sequence.slice(1), 8) & 0xff)
  if (!/[xuU]/.test(letter)) return CONTROLS[letter] ?? letter

  const character = String.fromCodePoint(Number.parseInt(sequence.slice(2), 16))
  return letter === 'x' ? character : toBytes(character)
}

/** Returns the sign or base, and the text after it. A negative precision is the default. */
function convert(type: string, arg: string, flags: string, precision: number): [string, string] {
  if (type === 'c') return ['', toBytes(arg).charAt(0) || '\0']
  if (type === 'q') return ['', toBytes(quote(arg))]
  if (type === 's' || type === 'b') {
    const text = type === 's' ? toBytes(arg) : toBytes(arg).replaceAll(ARGUMENT_ESCAPE, unescape)
    return ['', precision < 0 ? text : text.slice(0, precision)]
  }

  const number = /^['"]./su.test(arg) ? String(arg.codePointAt(1)) : arg.trimStart() || '0'
  const [, minus = '', magnitude = ''] = /^(?:(-)|\+?)(.*)/s.exec(number) ?? []
  const plus = /\+/.exec(flags)?.[0] ?? / /.exec(flags)?.[0] ?? ''
  if (/[feg]/.test(type))
    return [minus || plus, formatDecimal(type, magnitude, precision < 0 ? 6 : precision)]
  if (/[FEG]/.test(type))
    return [minus || plus, convert(type.toLowerCase(), magnitude, '', precision)[1].toUpperCase()]
  if (!(type in RADIXES)) reject('printf', `%${type}`)
  if (!/^(0[0-7]*|0x[\da-f]+|[1-9]\d*)$/i.test(magnitude)) reject('printf', `the integer "${arg}"`)

  const value = BigInt(magnitude.replace(/^0(?=\d)/, '0o')) * (minus === '' ? 1n : -1n)
  if (value !== BigInt.asIntN(64, value)) reject('printf', `the integer "${arg}"`)

  const isSigned = /[di]/.test(type)
  const unsigned = isSigned && value < 0n ? -value : BigInt.asUintN(64, value)
  const digits = unsigned
    .toString(RADIXES[type])
    .replace(/^0/, '')
    .padStart(Math.abs(precision), '0')
  if (isSigned) return [value < 0n ? '-' : plus, digits]

  const base = flags.includes('#') && value !== 0n ? { o: '0', x: '0x', X: '0X' }[type] : ''
  return [base ?? '', type === 'X' ? digits.toUpperCase() : digits]
}

function quote(text: string): string {
  if (!/\p{Cc}/u.test(text))
    return text.replaceAll(/[ !"$&'()*,;<>?[\\\]^`{|}]|^#|(?<=^|[:=])~/g, '\\$&') || "''"

  const escape = (character: string): string =>
    Object.keys(CONTROLS).findLast((letter) => CONTROLS[letter] === character) ??
    (/['\\]/.test(character) ? character : character.charCodeAt(0).toString(8).padStart(3, '0'))
  return `$'${text.replaceAll(/[\p{Cc}'\\]/gu, (character) => `\\${escape(character)}`)}'`
}

/** Rounds the nearest `long double` of x86-64, whose significand has 64 bits. */
function formatDecimal(type: string, text: string, precision: number): string {
  const [, whole, fraction = '', exponent = '0'] =
    /^(?=\.?\d)(\d*)\.?(\d*)(?:e([-+]?\d\d?))?$/i.exec(text) ?? []
  if (whole === undefined || precision > 20) reject('printf', `the number "${text}"`)

  // The number is `significand / 2 ** shift`. The factor keeps both operands whole.
  const numerator = BigInt(whole + fraction) * 10n ** BigInt(100 + Number(exponent))
  const denominator = 10n ** BigInt(100 + fraction.length)
  const excess = BigInt(((numerator << 512n) / denominator).toString(2).length - 64)
  const significand = ((numerator << 512n) / denominator + (1n << (excess - 1n))) >> excess
  const exact = `${(significand << excess) * 5n ** 512n}e-512` as `${number}`

  const round = (decimals: number, notation: 'standard' | 'scientific'): string =>
    new Intl.NumberFormat('en', {
      notation,
      useGrouping: false,
      roundingMode: 'halfEven',
      minimumFractionDigits: decimals,
      maximumFractionDigits: decimals,
    })
      .format(exact)
      .replace(
        /E(-?)(\d+)/,
        (_, sign: string, power: string) => `e${sign || '+'}${power.padStart(2, '0')}`,
      )
  if (type !== 'g') return round(precision, type === 'f' ? 'standard' : 'scientific')

  const decimals = Math.max(precision - 1, 0)
  const scientific = round(decimals, 'scientific')
  const power = Number(scientific.split('e')[1])
  const shortest = power < -4 || power > decimals ? scientific : round(decimals - power, 'standard')
  return shortest.replace(/(?:\.0*|(\.\d*?[1-9])0*)(?=e|$)/, '$1')
}
