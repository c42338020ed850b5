// How the REST API differs between Confluent's releases, according to the source of each X.Y.0.
import { ConfigError } from '../../../src/base/errors.ts'

export const API_VERSION_SETTING = 'kafkette.registry.version'
const VERSION = /^(6\.2|7\.\d|8\.[0-3])(\.\d+)?$/
const DEFAULT_VERSION = '8.0.0'

/** The release that added the matching routes or, if any are listed, their query parameters. */
const ADDITIONS: readonly (readonly [since: string, calls: RegExp, ...parameters: string[]])[] = [
  ['7.0', /^DELETE \/(config|mode)|^\w+ \/contexts|^POST \/compatibility.*\/versions$/],
  ['7.0', /^\w+ \/mode/, 'defaultToGlobal', 'force'],
  ['7.0', /^GET \/(schemas\/ids|subjects$)/, 'subject', 'subjectPrefix'],
  ['7.1', /^POST \/subjects/, 'normalize'],
  ['7.2', /^DELETE \/config$|^GET \/v1\/metadata\/version/],
  ['7.3', /^GET \/schemas\/ids\/:id\/schema/],
  ['7.4', /^GET \/subjects\/:subject\/metadata/],
  ['7.4', /^GET \/subjects|^POST \/compatibility/, 'deletedOnly', 'normalize'],
  ['7.8', /^\w+ \/subjects/, 'format'],
  ['7.9', /^GET \/subjects$/, 'offset', 'limit'],
  ['8.0', /^GET \/(contexts|schemas\/|subjects\/)/, 'offset', 'limit'],
  ['8.0', /^GET \/schemas\/guids/],
  ['8.1', /^DELETE \/contexts/],
  ['8.2', /^DELETE \/mode$/],
  ['8.2', /^(GET|DELETE) /, 'recursive', 'contextPrefix', 'deletedAsNegative'],
  ['8.3', /\/referencedby$/, 'deleted'],
]

/** The fields of schemas and configs that each release added, in requests and responses. */
const ADDED_FIELDS: Readonly<Record<string, readonly string[]>> = {
  '7.4': [
    'metadata',
    'ruleSet',
    'compatibilityGroup',
    'defaultMetadata',
    'overrideMetadata',
    'defaultRuleSet',
    'overrideRuleSet',
  ],
  '7.5': ['alias', 'normalize'],
  '7.6': ['validateFields'],
  '7.7': ['validateRules'],
  '8.0': ['guid', 'deleted'],
  '8.2': ['compatibilityPolicy', 'validateNewSchemas'],
  '8.3': ['aliasForDeks'],
}

/** Returns the version with three parts. Throws `ConfigError`, which names `setting`. */
export function checkApiVersion(setting: string, version: unknown): string {
  const [, release, patch = '.0'] = VERSION.exec(String(version).trim()) ?? []
  if (release !== undefined && typeof version === 'string') return release + patch
  throw new ConfigError(
    `${setting} is ${JSON.stringify(version)}; expected a Confluent release from "6.2" to "8.3", such as "7.4" or "7.4.3"`,
  )
}

/**
 * The release that the registry responds as. By default it responds as 8.0, and also accepts the
 * requests that later releases added.
 */
export class ApiVersion {
  /** Such as `7.4.0`. */
  readonly text: string
  readonly #isDefault: boolean

  /** Null selects the default. Throws `ConfigError`. */
  constructor(version: string | null) {
    this.#isDefault = version === null
    this.text = checkApiVersion(API_VERSION_SETTING, version ?? DEFAULT_VERSION)
  }

  isAtLeast(release: string): boolean {
    // Every major and minor version has one digit.
    return this.text >= release
  }

  /** `call` is a method and a route, such as `DELETE /config/:subject`. */
  hasRoute(call: string): boolean {
    return this.#missingFrom(call).every((parameters) => parameters.length > 0)
  }

  unknownParameters(call: string): readonly string[] {
    return this.#missingFrom(call).flat()
  }

  /** Removes the top-level fields that the release does not know. */
  knownFields(body: object): Record<string, unknown> {
    const unknown = new Set(
      Object.entries(ADDED_FIELDS).flatMap(([since, names]) => (this.#lacks(since) ? names : [])),
    )
    return Object.fromEntries(Object.entries(body).filter(([name]) => !unknown.has(name)))
  }

  /** Converts an error code of the newest release. */
  errorCode(code: number): number {
    if (code === 40901 && !this.isAtLeast('8.2')) return 409
    return (code === 40408 || code === 40409) && !this.isAtLeast('7.0') ? 40401 : code
  }

  #missingFrom(call: string): readonly (readonly string[])[] {
    return ADDITIONS.flatMap(([since, calls, ...parameters]) =>
      this.#lacks(since) && calls.test(call) ? [parameters] : [],
    )
  }

  #lacks(since: string): boolean {
    return !this.#isDefault && !this.isAtLeast(since)
  }
}
