// Implements `sort` in the C locale, as in the images. The interpreter uses the host's locale.
import { posix } from 'node:path'
import { parseArgs } from 'node:util'
import { UnsupportedCall } from '../model/program.ts'
import { linesOf, readInputs, SUCCESS, type CommandCall, type Output } from './command.ts'

type Compare = (a: string, b: string) => number

const FLAGS = {
  b: 'ignore-leading-blanks',
  c: 'check',
  d: 'dictionary-order',
  f: 'ignore-case',
  g: 'general-numeric-sort',
  h: 'human-numeric-sort',
  M: 'month-sort',
  n: 'numeric-sort',
  r: 'reverse',
  s: 'stable',
  u: 'unique',
  V: 'version-sort',
}
const OPTIONS = {
  ...Object.fromEntries(
    Object.entries(FLAGS).map(([short, name]) => [name, { type: 'boolean', short } as const]),
  ),
  key: { type: 'string', short: 'k', multiple: true },
  'field-separator': { type: 'string', short: 't' },
  output: { type: 'string', short: 'o' },
} as const
const KEY = /^(\d+)(?:\.(\d+))?([bdfghMnrV]*)(?:,(\d+)(?:\.(\d+))?([bdfghMnrV]*))?$/
const MONTHS = 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC'.split(' ')

export async function sort(call: CommandCall): Promise<Output> {
  const { args, env, cwd, shell } = call
  const locale = env['LC_ALL'] ?? env['LC_COLLATE'] ?? 'C'
  if (!/^(C\b|POSIX|$)/.test(locale))
    throw new UnsupportedCall(`sort does not support the locale ${locale}`)

  const { values, positionals } = parseArgs({ args, options: OPTIONS, allowPositionals: true })
  const flags = Object.entries(FLAGS)
    .flatMap(([short, name]) => (name in values ? short : []))
    .join('')
  const keys = (values.key ?? ['1']).map((key) =>
    compareByKey(key, flags, values['field-separator']),
  )
  if (!/[su]/.test(flags)) keys.push((a, b) => order(a, b) * (flags.includes('r') ? -1 : 1))

  const compare: Compare = (a, b) => keys.reduce((result, each) => result || each(a, b), 0)
  const lines = readInputs(call, positionals)
    .flatMap(linesOf)
    .map((line) => line.replace(/\n$/, ''))
  const sorted = lines
    .toSorted(compare)
    .filter(
      (line, index, all) =>
        !flags.includes('u') || index === 0 || compare(all[index - 1] ?? '', line) !== 0,
    )
  if (flags.includes('c'))
    return { exitCode: lines.every((line, index) => line === sorted[index]) ? 0 : 1 }

  const stdout = Buffer.from(sorted.map((line) => `${line}\n`).join(''), 'latin1')
  if (values.output === undefined) return { exitCode: 0, stdout }

  await shell.files.writeFile(posix.resolve(cwd, values.output), stdout)
  return SUCCESS
}

function compareByKey(key: string, defaultFlags: string, separator: string | undefined): Compare {
  const [, first, firstOffset = 1, startFlags = '', last, lastOffset = 0, endFlags = ''] =
    KEY.exec(key) ?? []
  if (first === undefined) throw new UnsupportedCall(`sort -k ${key} is not supported`)

  const flags = startFlags + endFlags || defaultFlags
  const textOf = (line: string): string => {
    // Without a separator, the blanks before a field belong to it.
    const fields =
      separator === undefined ? (line.match(/[ \t]*[^ \t]+|[ \t]+/g) ?? []) : line.split(separator)
    const lengthOf = (count: number): number => fields.slice(0, count).join(separator ?? '').length
    const startOf = (field: number): number =>
      (field > 1 ? lengthOf(field - 1) + (separator?.length ?? 0) : 0) +
      (flags.includes('b') ? (fields[field - 1] ?? '').search(/[^ \t]|$/) : 0)

    const field = Number(last ?? Infinity)
    const end = Number(lastOffset) > 0 ? startOf(field) + Number(lastOffset) : lengthOf(field)
    const text = line.slice(startOf(Number(first)) + Number(firstOffset) - 1, end)
    const folded = flags.includes('f')
      ? text.replaceAll(/[a-z]/g, (each) => each.toUpperCase())
      : text
    return flags.includes('d') ? folded.replaceAll(/[^a-z\d \t]/gi, '') : folded
  }
  return (a, b) => compareTexts(textOf(a), textOf(b), flags) * (flags.includes('r') ? -1 : 1)
}

function compareTexts(a: string, b: string, flags: string): number {
  const by = (rank: (text: string) => string | number | bigint): number => order(rank(a), rank(b))
  if (flags.includes('n')) return by(fixedPoint)
  if (flags.includes('h')) return by(unitRank) || by(fixedPoint)
  if (flags.includes('M'))
    return by((text) => MONTHS.indexOf(text.trim().slice(0, 3).toUpperCase()))
  if (flags.includes('g'))
    return by((text) =>
      Number.isNaN(Number.parseFloat(text)) ? -Infinity : Number.parseFloat(text),
    )
  if (!flags.includes('V')) return order(a, b)

  const withoutSuffix = (text: string): string => text.replace(/(?<=.)(\.[a-z~][a-z\d~]*)+$/i, '')
  return (
    by((text) => (text === '' ? 0 : text.startsWith('.') ? 1 : 2)) ||
    by((text) => versionRank(withoutSuffix(text))) ||
    by(versionRank)
  )
}

function fixedPoint(text: string): bigint {
  const [, whole = '', fraction = ''] = /^[ \t]*(-?\d*)\.?(\d{0,40})/.exec(text) ?? []
  return BigInt(whole + fraction.padEnd(40, '0'))
}

function unitRank(text: string): number {
  const unit = /^[ \t]*-?[\d.]+([kKMGTPE])/.exec(text)?.[1]?.toUpperCase() ?? ' '
  return ' KMGTPE'.indexOf(unit) * order(fixedPoint(text), 0n)
}

/** A text whose code units order it: a tilde, the end of a word, letters, and then other characters. */
function versionRank(text: string): string {
  const rank = (character: string): string =>
    character === '~'
      ? '\0'
      : String.fromCharCode(character.charCodeAt(0) + (/[a-z]/i.test(character) ? 0 : 256))
  return text.replaceAll(
    /(\D*)0*(\d*)/g,
    (_, name: string, digits: string) =>
      `${name.replaceAll(/./gs, rank)}\x01${String.fromCharCode(digits.length)}${digits}`,
  )
}

function order<T>(a: T, b: T): number {
  return a < b ? -1 : Number(a > b)
}
