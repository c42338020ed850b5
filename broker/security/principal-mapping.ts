import { ConfigError, WireError } from '../../src/base/errors.ts'
import { JavaPattern } from '../../src/base/patterns/java-pattern.ts'
import { catchPatternError, PatternError } from '../../src/base/patterns/pattern-error.ts'
import { userPrincipal, type Principal } from '../../src/base/principal.ts'

const RULE = /\s*(?:(DEFAULT)|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))?\s*(?:,|$)/gy

/** Returns null if the rule does not apply. */
type Rule = (subject: string) => string | null

/** Maps a certificate's subject to a principal with `ssl.principal.mapping.rules` (KIP-371). */
export class PrincipalMapping {
  readonly #setting: string
  readonly #rules: Rule[] = []

  /** Throws `ConfigError` for invalid rules. */
  constructor(setting: string, text: string) {
    this.#setting = setting
    let end = 0
    for (const match of text.matchAll(RULE)) {
      const [whole, isDefault, source, replacement = '', letterCase = ''] = match
      if (isDefault !== undefined) this.#rules.push((subject) => subject)
      else if (source !== undefined)
        this.#rules.push(this.#compile(source, replacement, letterCase))
      end += whole.length
    }
    if (end === text.length) return
    throw new ConfigError(
      `${setting} has an invalid rule at "${text.slice(end).trim()}". ` +
        'Expected DEFAULT or RULE:pattern/replacement/ with an optional L or U',
    )
  }

  /** Applies the first matching rule. Throws `WireError` if there is none. */
  principalOf(subject: string): Principal {
    for (const rule of this.#rules) {
      const name = catchPatternError(() => rule(subject))
      if (name instanceof PatternError) {
        throw new WireError(`${this.#setting} failed for "${subject}": ${name.message}`)
      }
      if (name !== null) return userPrincipal(name)
    }
    throw new WireError(`No rule in ${this.#setting} matches the certificate subject "${subject}"`)
  }

  #compile(source: string, replacement: string, letterCase: string): Rule {
    const pattern = catchPatternError(() => new JavaPattern(source))
    if (pattern instanceof PatternError) {
      throw new ConfigError(
        `${this.#setting} has an invalid pattern "${source}": ${pattern.message}`,
      )
    }
    // Kafka treats a reference to a group that does not exist as literal text.
    const escaped = replacement.replaceAll(/\\.|\$(\d)/g, (token, group?: string) =>
      Number(group) > pattern.groupCount ? `\\${token}` : token,
    )
    return (subject) => {
      if (!pattern.test(subject)) return null
      const name = pattern.replaceAll(subject, escaped)
      if (letterCase === '') return name
      return letterCase === 'L' ? name.toLowerCase() : name.toUpperCase()
    }
  }
}
