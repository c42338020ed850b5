import { ConfigError } from '../../../src/base/errors.ts'
import { JavaPattern } from '../../../src/base/patterns/java-pattern.ts'
import { catchPatternError } from '../../../src/base/patterns/pattern-error.ts'

const RULE =
  /^RULE:\[(?<count>\d+):(?<format>[^\]]*)\](?:\((?<filter>[^)]*)\))?(?:s\/(?<from>[^/]*)\/(?<to>[^/]*)\/(?<all>g)?)?\/?(?<letterCase>[LU])?$/
const PRINCIPAL = /^([^/@]*)(?:\/([^/@]*))?@([^/@]*)$/
const MAX_INT = 2 ** 31 - 1

type ShortName = { readonly name: string } | { readonly problem: string }

/** `parts` are the realm and the components. Returns null if the rule does not apply. */
type Rule = (parts: readonly string[], defaultRealm: string) => string | Error | null

/** Maps a Kerberos principal to a user name with `sasl.kerberos.principal.to.local.rules`. */
export class PrincipalToLocalRules {
  readonly #setting: string
  readonly #rules: readonly Rule[]

  /** Throws `ConfigError` for an invalid rule. */
  constructor(setting: string, rules: readonly string[]) {
    this.#setting = setting
    this.#rules = rules.map((text) => {
      const rule = text === 'DEFAULT' ? defaultRule : catchPatternError(() => parseRule(text))
      if (typeof rule === 'function') return rule
      const expected = 'Expected DEFAULT or RULE:[n:format](pattern)s/pattern/replacement/g/L'
      throw new ConfigError(
        `${setting} has the invalid rule "${text}". ${rule?.message ?? expected}`,
      )
    })
  }

  /** The first rule that applies decides, even if it fails. */
  shortName(principal: string, defaultRealm: string): ShortName {
    if (!principal.includes('@')) return { name: principal }
    const [, primary, instance, realm = ''] = PRINCIPAL.exec(principal) ?? []
    if (primary === undefined) return { problem: `${principal} has more than two components` }

    const parts = instance === undefined ? [realm, primary] : [realm, primary, instance]
    for (const rule of this.#rules) {
      const name = catchPatternError(() => rule(parts, defaultRealm))
      if (typeof name === 'string') return { name }
      if (name === null) continue
      return { problem: `${this.#setting} failed for ${principal}: ${name.message}` }
    }
    return { problem: `No rule in ${this.#setting} applies to ${principal}` }
  }
}

const defaultRule: Rule = ([realm, name = ''], defaultRealm) =>
  realm === defaultRealm ? name : null

function parseRule(text: string): Rule | null {
  const {
    count,
    format = '',
    filter,
    from,
    to = '',
    all,
    letterCase,
  } = RULE.exec(text)?.groups ?? {}
  if (count === undefined || Number(count) > MAX_INT) return null
  const filterPattern = filter === undefined ? null : new JavaPattern(filter)
  const fromPattern = from === undefined ? null : new JavaPattern(from)
  const references = [...format.matchAll(/\$(\d*)/g)]
  const invalid = references.find(([, index]) => index === '' || Number(index) > Number(count))

  return (parts) => {
    if (parts.length - 1 !== Number(count)) return null
    if (invalid !== undefined) return new Error(`"${invalid[0]}" names no component`)
    const base = format.replaceAll(/\$(\d+)/g, (_, index: string) => parts[Number(index)] ?? '')
    if (filterPattern?.test(base) === false) return null

    const name = fromPattern?.[all === undefined ? 'replaceFirst' : 'replaceAll'](base, to) ?? base
    if (/[/@]/.test(name)) return new Error(`the result "${name}" contains / or @`)
    if (letterCase === undefined) return name
    return letterCase === 'L' ? name.toLowerCase() : name.toUpperCase()
  }
}
