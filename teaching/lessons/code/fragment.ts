import type { CodeLanguage } from '../../model/round-code.ts'
import type { Configs } from '../api/settings.ts'

/** The number of characters that fit into the lesson panel. */
const COLUMNS = 42

export type Texts = Readonly<Record<CodeLanguage, string>>

/** One step of a program, in every language. A language that needs no code for it has ''. */
export interface Fragment extends Texts {
  /** Whether the round shows it. Other fragments appear only in the full program. */
  readonly isShown?: true
  /** Whether it runs until Ctrl-C. Such a fragment must be the last, and must open no client. */
  readonly isEndless?: true
  /** The statement that closes the fragment's client; for Java, the client's variable. */
  readonly close?: Partial<Texts>
  /** The flag of `kafkette start` that it needs, or `mirrored` for the target of MirrorMaker. */
  readonly cluster?: '--brokers 3' | '--registry' | '--connect 2' | 'mirrored'
}

export function show(...fragments: readonly Fragment[]): readonly Fragment[] {
  return fragments.map((fragment) => ({ ...fragment, isShown: true }))
}

export function comment(text: string): Texts {
  const lines = fill(text.split(' '), COLUMNS - 3)
  const slashes = lines.replaceAll(/^/gm, '// ')

  return { javascript: slashes, python: lines.replaceAll(/^/gm, '# '), java: slashes }
}

/** Puts a comment directly above the fragment's code. */
export function explain(text: string, fragment: Fragment): Fragment {
  return { ...fragment, ...sequence(comment(text), fragment) }
}

export function sequence(...parts: readonly Texts[]): Texts {
  const join = (language: CodeLanguage): string => parts.map((part) => part[language]).join('\n')

  return { javascript: join('javascript'), python: join('python'), java: join('java') }
}

/**
 * A template tag that removes the template's indentation. A value of several lines is indented like
 * the line that it is on, and a line whose value is `false` is left out.
 */
export function code(
  strings: TemplateStringsArray,
  ...values: readonly (string | number | false)[]
): string {
  const [, ...lines] = strings.join('\0').split('\n')
  const margin = lines[0]?.search(/\S/)
  const remaining = [...values]

  return lines
    .flatMap((line) => {
      const [first = '', ...rest] = line.slice(margin).split('\0')
      const own = remaining.splice(0, rest.length)
      if (own.includes(false)) return []

      const lineBreak = `\n${' '.repeat(first.search(/\S|$/))}`
      const texts = own.map((value) => String(value).replaceAll(/\n(?!\n)/g, lineBreak))
      return first + texts.map((text, index) => text + rest[index]).join('')
    })
    .join('\n')
}

/** Separates the items with commas, on lines of at most `width` characters. */
export function commaList(items: readonly string[], width: number = COLUMNS - 4): string {
  const words = items.map((item) => `${item},`)
  return fill(words, width).slice(0, -1)
}

export function pythonEntries(configs: Configs): string | false {
  const entries = Object.entries(configs).map(([name, value]) => `"${name}": "${value}",`)
  return entries.join('\n') || false
}

/** The arguments of `Map.of`. */
export function javaEntries(configs: Configs, ...first: readonly string[]): string {
  const entries = Object.entries(configs).map(([name, value]) => `"${name}", "${value}"`)
  return [...first, ...entries].join(',\n')
}

/** Declares one of the Java clients, for string keys and values. */
export function javaClient(name: string, type: string, configs: Configs): string {
  const codec = type === 'KafkaProducer' ? 'StringSerializer' : 'StringDeserializer'

  return code`
    var ${name} = new ${type}<>(Map.of(
      ${javaEntries(configs, '"bootstrap.servers", servers')}),
      new ${codec}(),
      new ${codec}());`
}

export function pythonClient(name: string, type: string, configs: Configs): string {
  return code`
    ${name} = ${type}({
        "bootstrap.servers": servers,
        ${pythonEntries(configs)}
    })`
}

function fill(words: readonly string[], width: number): string {
  const lines: string[] = []

  for (const word of words) {
    const last = lines.at(-1)
    if (last === undefined || last.length + word.length >= width) lines.push(word)
    else lines[lines.length - 1] = `${last} ${word}`
  }

  return lines.join('\n')
}
