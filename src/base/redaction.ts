import { isError } from './errors.ts'

type Settings = Readonly<Record<string, string | number | boolean | null | undefined>>

/** Kafka's text for the value of a PASSWORD config. */
export const HIDDEN = '[hidden]'

/** A shorter value would match unrelated text everywhere. */
const MIN_SECRET_CHARS = 4
/** A shorter value is replaced only as a whole word, so that "pass" does not change "passed". */
const MIN_SUBSTRING_CHARS = 8
/** Above this number, the secret that was added longest ago is forgotten. */
const MAX_SECRETS = 10_000
/** Enough for a private key. A large file from a config provider must not evict other secrets. */
const MAX_LINES = 200
const MAX_CAUSES = 10

/** Only the end of a name counts: `token.endpoint.url` and `password.file` are not secrets. */
export const SECRET_NAME_END =
  '(?:password|passwd|passphrase|secret|token|credentials?|authorization|jaas[._-]config|' +
  '(?:api|access|secret|private|keystore)[._-]?key|auth[._-]user[._-]info)'
const SECRET_NAME = new RegExp(`${SECRET_NAME_END}$`, 'i')

/** Secrets that their syntax reveals. Each pattern has two groups: the prefix and the secret. */
const PATTERNS = [
  // A password in a URL.
  /(:\/\/[^\s/:@]*:)([^\s/"]+)(?=@)/g,
  // A quoted JAAS option or JSON field.
  new RegExp(
    String.raw`((?:${SECRET_NAME_END}(?:\s?=|":)\s?|\buser_[^\s="']{1,255}=|"user_(?:[^"\\]|\\.){1,255}"=)")((?:[^"\\]+|\\.){1,10000})`,
    'gi',
  ),
  new RegExp(String.raw`(${SECRET_NAME_END}\s?=\s?')([^']+)`, 'gi'),
  // The same inside a JSON string.
  new RegExp(String.raw`(${SECRET_NAME_END}(?:\s?=|\\{1,7}":)\s?\\{1,7}")([^"\\]+)`, 'gi'),
  // A property, or a parameter of a URL or a connection string.
  new RegExp(String.raw`(${SECRET_NAME_END}=)(?!\\{1,7}")([^\s"'&;,]+)`, 'gi'),
  /(authorization:\s?(?:bearer|basic) )([\w.~+/=-]+)/gi,
  /(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)((?!-----)[^]+?(?=-----|$))/g,
]
/** A config provider reference or a usage hint, where a pattern expects a secret. */
const PLACEHOLDER = /^(?:\$\{|\[hidden\]|\.\.\.|(?:PASSWORD|TOKEN)$)/
const REFERENCE = /\$\{[^${}]*\}/g
/** V8 quotes the text around a syntax error, and may cut off the name that marks a secret. */
const JSON_EXCERPT = /(Unexpected token '.'), [^]{1,64} is not valid JSON/g

/** Whether the name of a setting, variable or flag suggests that its value is a secret. */
export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name)
}

/** Hides the secrets that their syntax reveals, such as `password="..."` and `//user:...@host`. */
export function redactText(text: string): string {
  return PATTERNS.reduce(
    (rest, pattern) =>
      rest.replace(pattern, (match, prefix: string, secret: string) =>
        PLACEHOLDER.test(secret) ? match : prefix + HIDDEN,
      ),
    text.replace(JSON_EXCERPT, '$1 in JSON'),
  )
}

/** Returns a copy of the settings that is safe to print. */
export function redactSettings(settings: Settings): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      name,
      isSecretName(name) ? HIDDEN : redactText(String(value)),
    ]),
  )
}

/** Hides the secrets in a command line: `--password VALUE`, `name=VALUE` and those of `redactText`. */
export function redactCommand(words: readonly string[]): readonly string[] {
  return words.map((word, index) => {
    const secret = secretArgumentAt(words, index)
    return secret === '' ? redactText(word) : word.slice(0, -secret.length) + HIDDEN
  })
}

/** The end of a word that is the value of a secret flag or setting; empty if there is none. */
function secretArgumentAt(words: readonly string[], index: number): string {
  const [before = '', word = ''] = [words[index - 1], words[index]]
  if (/^-[\w.-]+$/.test(before) && isSecretName(before) && !word.startsWith('--')) return word
  const [, name = '', value = ''] = /^([\w.-]+)=(.*)$/s.exec(word) ?? []
  return isSecretName(name) ? value : ''
}

/** Collects the values of secrets, and removes them from text that plugins or applications wrote. */
export class Redactor {
  /** The replacement for each secret, oldest first. */
  readonly #secrets: Map<string, string>

  /** `known` is the `secrets` of another redactor. */
  constructor(known: ReadonlyMap<string, string> = new Map()) {
    this.#secrets = new Map(known)
  }

  /** Plain data that can be sent to a thread. */
  get secrets(): ReadonlyMap<string, string> {
    return this.#secrets
  }

  /** Also adds each line of the secret, and its forms in JSON and in a URL. */
  add(secret: string, replacement: string = HIDDEN): void {
    const value = secret.trim().toWellFormed()
    const lines = value.split('\n', MAX_LINES).map((line) => line.trim())
    for (const form of [
      value,
      JSON.stringify(value).slice(1, -1),
      encodeURIComponent(value),
      ...lines,
    ]) {
      if (form.length < MIN_SECRET_CHARS || form === 'true' || form === 'false') continue
      this.#secrets.delete(form)
      this.#secrets.set(form, replacement)
    }
    for (const oldest of this.#secrets.keys()) {
      if (this.#secrets.size <= MAX_SECRETS) break
      this.#secrets.delete(oldest)
    }
  }

  /** Adds the values of secret settings, and the secrets inside any value, such as a JDBC URL. */
  addSettings(settings: Settings, isPassword: (name: string) => boolean = () => false): void {
    for (const [name, value] of Object.entries(settings)) {
      if (value === null || value === undefined) continue
      if (isSecretName(name) || isPassword(name)) this.add(String(value))
      this.#addEmbedded(String(value))
    }
  }

  /** Adds the values that config providers returned. Their references replace them. */
  addResolved(submitted: Settings, resolved: Settings): void {
    for (const [name, template] of Object.entries(submitted)) {
      const value = resolved[name]
      if (typeof template !== 'string' || typeof value !== 'string' || value === template) continue
      this.add(value, redactText(template))
      const [head = '', ...literals] = template.split(REFERENCE)
      let start = head.length
      for (const [index, reference] of (template.match(REFERENCE) ?? []).entries()) {
        const next = literals[index] ?? ''
        const isLast = index === literals.length - 1
        const end = isLast ? value.length - next.length : value.indexOf(next, start)
        this.add(value.slice(start, end), reference)
        start = end + next.length
      }
    }
  }

  /** Adds the secrets that `redactCommand` hides. */
  addCommand(words: readonly string[]): void {
    for (const [index, word] of words.entries()) {
      this.add(secretArgumentAt(words, index))
      this.#addEmbedded(word)
    }
  }

  /** Hides the known secrets, and then those that `redactText` recognizes. */
  redact(text: string): string {
    const found = [...this.#secrets.keys()].filter((secret) => text.includes(secret))
    if (found.length === 0) return redactText(text)
    const matches = found
      .flatMap((secret) => positionsOf(secret, text).map((start) => ({ secret, start })))
      .sort((a, b) => a.start - b.start || b.secret.length - a.secret.length)
    let [result, end] = ['', 0]
    for (const { secret, start } of matches) {
      if (start >= end) result += text.slice(end, start) + (this.#secrets.get(secret) ?? HIDDEN)
      end = Math.max(end, start + secret.length)
    }
    return redactText(result + text.slice(end))
  }

  /** Changes the message and stack of an error and its causes in place, to keep their classes. */
  redactError(error: unknown): unknown {
    if (typeof error === 'string') return this.redact(error)
    let each = error
    for (let depth = 0; isError(each) && depth < MAX_CAUSES; depth += 1, each = each.cause) {
      for (const name of ['stack', 'message', 'cause'] as const) {
        const text = each[name]
        if (typeof text !== 'string') continue
        Reflect.defineProperty(each, name, {
          value: this.redact(text),
          writable: true,
          configurable: true,
        })
      }
    }
    return error
  }

  #addEmbedded(text: string): void {
    for (const pattern of PATTERNS) {
      // `matchAll` copies the pattern, which takes longer than the search.
      if (text.search(pattern) < 0) continue
      for (const [, , secret = ''] of text.matchAll(pattern)) {
        if (PLACEHOLDER.test(secret)) continue
        for (const form of [secret, secret.replaceAll(/\\(.)/g, '$1'), decodeUrlPart(secret)])
          this.add(form)
      }
    }
  }
}

function positionsOf(secret: string, text: string): readonly number[] {
  const positions: number[] = []
  for (let at = text.indexOf(secret); at >= 0; at = text.indexOf(secret, at + secret.length)) {
    const neighbors = text.charAt(at - 1) + text.charAt(at + secret.length)
    if (secret.length >= MIN_SUBSTRING_CHARS || !/[a-z\d]/i.test(neighbors)) positions.push(at)
  }
  return positions
}

function decodeUrlPart(text: string): string {
  try {
    return decodeURIComponent(text)
  } catch {
    return text
  }
}
