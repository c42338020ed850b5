import { isUtf8 } from 'node:buffer'
import { HIDDEN, Redactor, SECRET_NAME_END } from '../../src/base/redaction.ts'
import type { SecretSettings } from '../../fixture/base/test-trace.ts'
import type { TracedCluster } from './traced-cluster.ts'

/** How tests and applications print secrets. The first group is the text before the secret. */
const PRINTED_SECRETS = [
  // A field of a JavaScript, Python or Go value.
  new RegExp(
    String.raw`(${SECRET_NAME_END}['"]?\s?:\s{0,9}(['"]))(?:(?!\2)[^\\\n]|\\.){1,10000}`,
    'gi',
  ),
  // An Avro union in JSON.
  new RegExp(String.raw`(${SECRET_NAME_END}":\{"string":")(?:[^"\\]|\\.){1,10000}`, 'gi'),
  new RegExp(String.raw`(--[\w-]{0,40}${SECRET_NAME_END} )[^\s-]\S*`, 'gi'),
  /(\bBearer )[\w.~+/=-]{8,}/g,
  // A JSON Web Token.
  /()eyJ[\w-]{1,1000}\.eyJ[\w-]+\.[\w-]*/g,
  // A token in place of a URL's user.
  /(:\/\/)[^\s/:@"]+(?=@)/g,
]

const ELLIPSIS = /(?=…|\.{3})/
const MIN_PREFIX_CHARS = 6

/** These fields hold our own constants, which a password such as "consumer" must not change. */
const CONSTANT_FIELD = /^(api|down|kind|level|marker|outcome|process|role|state|transaction|type)$/

/** Hides the credentials that a cluster knows, and those that their syntax reveals. */
export class TraceSecrets {
  readonly #redactor = new Redactor()
  /** The steps of a trace repeat the same names. */
  readonly #names = new Map<string, string>()

  constructor(
    { options, security, registry, project }: TracedCluster,
    others: readonly SecretSettings[],
  ) {
    const settings = [
      process.env,
      options.properties,
      options.connect?.properties,
      options.registry?.properties,
      registry?.clientProperties,
      (project ?? security)?.ownLogin,
      ...others,
    ]
    for (const each of settings) this.#redactor.addSettings(each ?? {})
    this.#redactor.addCommand(options.connect?.java?.jvmOptions ?? [])

    const users = [options.security?.users, options.registry?.users]
    for (const [user, password] of users.flatMap((each) => Object.entries(each ?? {}))) {
      this.#add(password)
      // HTTP Basic and SASL/PLAIN.
      this.#add(`${user}:${password}`)
      this.#add(`\0${user}\0${password}`)
    }

    const certificates = security?.certificates
    const keys = [certificates?.broker, ...(certificates?.clients.values() ?? [])].map(
      (pair) => pair?.key,
    )
    // Without the PEM headers, which also reveal the keys that the cluster does not know.
    for (const key of keys) this.#add(key?.replaceAll(/-----.+-----/g, ''))
    for (const token of [options.dashboard?.token, options.metrics?.token]) this.#add(token)
  }

  /** Learns the secrets in a record of Connect's config topic. */
  addConnectConfig(value: string): void {
    try {
      const { properties = {}, key } = JSON.parse(value) as {
        readonly properties?: Readonly<Record<string, string>>
        readonly key?: string
      }
      this.#redactor.addSettings({ ...properties, 'session.secret': key })
    } catch {
      // Connect ignores a malformed record too.
    }
  }

  redact(text: string): string {
    return PRINTED_SECRETS.reduce(
      (rest, pattern) => rest.replace(pattern, `$1${HIDDEN}`),
      this.#hideCutSecrets(this.#redactor.redact(text)),
    )
  }

  redactBytes(bytes: Buffer): Buffer {
    const encoding = isUtf8(bytes) ? 'utf8' : 'latin1'
    return Buffer.from(this.redact(bytes.toString(encoding)), encoding)
  }

  /** Returns a copy of JSON data in which every string is redacted. */
  redactAll<Data extends object>(data: Data): Data {
    const json = JSON.stringify(data, (field, value: unknown) => {
      if (typeof value !== 'string' || CONSTANT_FIELD.test(field)) return value

      const redacted = this.#names.get(value) ?? this.redact(value)
      this.#names.set(value, redacted)
      return redacted
    })
    return JSON.parse(json) as Data
  }

  /** Assertion libraries shorten long values, which can leave the beginning of a secret. */
  #hideCutSecrets(text: string): string {
    const parts = text.split(ELLIPSIS)
    const last = parts.pop() ?? ''
    const hidden = parts.map((part) => {
      if (part.length < MIN_PREFIX_CHARS) return part

      for (const secret of this.#redactor.secrets.keys()) {
        const start = part.indexOf(secret.slice(0, MIN_PREFIX_CHARS), part.length - secret.length)
        if (start >= 0 && secret.startsWith(part.slice(start))) return part.slice(0, start) + HIDDEN
      }
      return part
    })
    return hidden.join('') + last
  }

  #add(secret: string = ''): void {
    for (const encoding of ['utf8', 'latin1', 'base64', 'hex'] as const) {
      this.#redactor.add(Buffer.from(secret).toString(encoding))
    }
  }
}
