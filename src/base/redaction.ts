import { isError } from './errors.ts'
import { findSecrets, isSecretName, type FoundSecret } from './secret-syntax.ts'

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

/** A password such as "postgres" is also a part of names, where hiding it would reveal it. */
const PLAIN_WORD = /^[a-z]{1,12}$/
const TOPIC_SETTING = /topic(?:s|.prefix|.name)?$/i
const ELLIPSIS = /…|\.{3}/g
const MIN_PREFIX_CHARS = 6
/** Topics and our own constants, which a password such as "consumer" must not change. */
const CONSTANT_FIELD =
  /^(api|down|kind|level|marker|outcome|process|role|state|topic|transaction|type)$/
/** An HTTP API may take a credential in a header with any of these words. */
const HTTP_CREDENTIAL = /auth|signature|(?<!idempotency-)key/i
const REFERENCE = /\$\{[^${}]*\}/g
/** V8 quotes the text around a syntax error, and may cut off the name that marks a secret. */
const JSON_EXCERPT = /(Unexpected token '.'), [^]{1,64} is not valid JSON/g

/** Hides the secrets that their syntax reveals, such as `password="..."` and `//user:...@host`. */
export function redactText(text: string): string {
  const shortened = text.replace(JSON_EXCERPT, '$1 in JSON')
  return replaceFound(shortened, findSecrets(shortened), () => HIDDEN)
}

/** Returns the value of a setting in a form that is safe to print. */
export function redactSetting(name: string, value: string): string {
  return isSecretName(name) ? HIDDEN : redactText(value)
}

export function redactHttpHeader(name: string, value: string): string {
  return HTTP_CREDENTIAL.test(name) ? HIDDEN : redactSetting(name, value)
}

/** Returns a copy of the settings that is safe to print. */
export function redactSettings(settings: Settings): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [name, redactSetting(name, String(value))]),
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
  readonly #topics = new Set<string>()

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

  /** Like `add`, and also in the encodings of binary data. */
  addEncoded(secret: string = ''): void {
    for (const encoding of ['utf8', 'latin1', 'base64', 'hex'] as const) {
      this.add(Buffer.from(secret).toString(encoding))
    }
  }

  /** Adds each password, and its login for HTTP Basic and SASL/PLAIN. */
  addUsers(passwords: Readonly<Record<string, string>> = {}): void {
    for (const [user, password] of Object.entries(passwords)) {
      for (const prefix of ['', `${user}:`, `\0${user}\0`]) this.addEncoded(prefix + password)
    }
  }

  /** These names stay as they are, even if they contain a secret. */
  addTopics(names: readonly string[]): void {
    for (const name of names) if (this.#topics.size < MAX_SECRETS) this.#topics.add(name)
  }

  /** Adds the values of secret settings, and the secrets inside any value, such as a JDBC URL. */
  addSettings(settings: Settings, isPassword: (name: string) => boolean = () => false): void {
    for (const [name, value] of Object.entries(settings)) {
      if (value === null || value === undefined) continue
      if (isSecretName(name) || isPassword(name)) this.add(String(value))
      else if (TOPIC_SETTING.test(name)) this.addTopics(String(value).split(/\s*,\s*/))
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
    const hidden = found.filter((secret) => this.#secrets.get(secret) === HIDDEN)
    const topics = hidden.flatMap((secret) =>
      [...this.#topics].filter((topic) => topic.includes(secret)),
    )

    const matches = [...found, ...topics]
      .flatMap((secret) => positionsOf(secret, text).map((start) => ({ secret, start })))
      .filter((each) => !hidden.includes(each.secret) || !isWordOfName(each, text))
    const replacementOf = (secret: string): string =>
      topics.includes(secret) ? secret : (this.#secrets.get(secret) ?? HIDDEN)
    return redactText(replaceFound(text, [...matches, ...this.#findTruncated(text)], replacementOf))
  }

  /** Returns a copy of JSON data in which every string is redacted, apart from our own constants. */
  redactAll<Data extends object>(data: Data): Data {
    const known = new Map<string, string>()
    const json = JSON.stringify(data, (field, value: unknown) => {
      if (typeof value !== 'string' || CONSTANT_FIELD.test(field)) return value

      if (!known.has(value)) known.set(value, this.redact(value))
      return known.get(value)
    })
    return JSON.parse(json) as Data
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
    for (const { secret } of findSecrets(text)) {
      for (const form of [secret, secret.replaceAll(/\\(.)/g, '$1'), decodeUrlPart(secret)])
        this.add(form)
    }
  }

  /** Assertion libraries shorten long values, which can leave the beginning of a secret. */
  *#findTruncated(text: string): Generator<FoundSecret> {
    if (text.search(ELLIPSIS) < 0) return

    let previous = 0
    for (const { index } of text.matchAll(ELLIPSIS)) {
      const head = text.slice(0, index)
      for (const [secret, replacement] of this.#secrets) {
        const from = Math.max(previous, index - secret.length + 1)
        const start = head.indexOf(secret.slice(0, MIN_PREFIX_CHARS), from)
        if (start >= 0 && replacement === HIDDEN && secret.startsWith(head.slice(start)))
          yield { start, secret: head.slice(start) }
      }
      previous = index
    }
  }
}

/** Of overlapping secrets, the first and longest gives the replacement. */
function replaceFound(
  text: string,
  found: readonly FoundSecret[],
  replacementOf: (secret: string) => string,
): string {
  const sorted = found.toSorted((a, b) => a.start - b.start || b.secret.length - a.secret.length)
  let result = ''
  let end = 0
  for (const { secret, start } of sorted) {
    if (start >= end) result += text.slice(end, start) + replacementOf(secret)
    end = Math.max(end, start + secret.length)
  }
  return result + text.slice(end)
}

function isWordOfName({ secret, start }: FoundSecret, text: string): boolean {
  const end = start + secret.length
  const isJoined =
    /\w[._-]/.test(text.slice(Math.max(0, start - 2), start)) ||
    /[._-]\w/.test(text.slice(end, end + 2))
  return isJoined && PLAIN_WORD.test(secret)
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
