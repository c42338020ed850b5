// Finds settings that work here, but that Confluent's connector rejects or reads differently.
import {
  strictModeProblem,
  type PluginMode,
  type Properties,
  type SettingProblem,
} from '../../connect/api/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { findTimeZone, UTC } from '../common/time-zone.ts'
import { targetOf, type ConnectionValues } from './connection-settings.ts'

type Role = 'source' | 'sink'

interface ParameterRule {
  readonly names: RegExp
  readonly accepts: (value: string) => boolean
  /** Continues "The connection parameter NAME". */
  readonly problem: string
  readonly role?: Role
}

/** Confluent's connector accepts these choices in lower case or in upper case. */
const SINGLE_CASE_SETTINGS = {
  source: ['numeric.mapping', 'timestamp.granularity'],
  sink: ['insert.mode', 'pk.mode', 'table.types', 'date.timezone', 'timestamp.precision.mode'],
}
/** The three-letter IDs that `ZoneId.of` knows only with `ZoneId.SHORT_IDS`. */
const SHORT_ZONE = /^(?![CEMW]ET|GMT|UCT)[A-Z]{2}T$/

/** With any other value, the driver cannot connect. */
const VALIDATED_PARAMETERS: Readonly<Record<string, readonly ParameterRule[]>> = {
  postgresql: [
    {
      names: /^stringtype$/,
      accepts: (value) => /^(?:unspecified|varchar)$/i.test(value),
      problem: 'must be unspecified or varchar.',
    },
  ],
  mysql: [
    {
      names:
        /^(?:use(?:SSL|CursorFetch|ServerPrepStmts|Compression)|requireSSL|verifyServerCertificate|allow(?:PublicKeyRetrieval|MultiQueries)|autoReconnect|rewriteBatchedStatements|tinyInt1isBit|transformedBitIsBoolean|yearIsDateType|createDatabaseIfNotExist|jdbcCompliantTruncation|null(?:Database|Catalog)MeansCurrent)$/,
      accepts: (value) => /^(?:true|false|yes|no)$/i.test(value),
      problem: 'must be true, false, yes or no.',
    },
    {
      names: /^sslMode$/,
      accepts: (value) => /^(?:disabled|preferred|required|verify_\w+)$/i.test(value),
      problem: 'must be DISABLED, PREFERRED, REQUIRED, VERIFY_CA or VERIFY_IDENTITY.',
    },
    {
      names: /^characterEncoding$/,
      accepts: (value) => !/^utf-?8mb/i.test(value),
      problem: 'must name a Java encoding, such as UTF-8.',
    },
    {
      names: /^(?:serverTimezone|connectionTimeZone)$/,
      accepts: (value) =>
        /^(?:|LOCAL|SERVER)$/i.test(value) || (isZoneId(value) && !SHORT_ZONE.test(value)),
      problem: 'must be a time zone ID in its exact case, such as Europe/Paris. Write + as %2B.',
    },
  ],
}

/** Kafkette ignores these, but with any other value the driver changes the data. */
const LOSSY_PARAMETERS: Readonly<Record<string, readonly ParameterRule[]>> = {
  mysql: [
    {
      names: /^characterSetResults$/,
      role: 'source',
      accepts: (value) => /^(?:utf|null$|$)/i.test(value),
      problem:
        "is ignored here, but Confluent's JDBC connector reads ? for a character outside that encoding.",
    },
    {
      names: /^(?:characterEncoding|connectionCollation)$/,
      role: 'sink',
      accepts: (value) => /^(?:utf|$)/i.test(value),
      problem:
        "is ignored here, but Confluent's JDBC connector writes ? for a character outside that encoding.",
    },
    {
      names: /^sendFractionalSeconds(?:ForTime)?$/,
      role: 'sink',
      accepts: (value) => /^(?:true|yes)$/i.test(value),
      problem: "is ignored here, but Confluent's JDBC connector drops the fraction of a second.",
    },
  ],
}

export class SettingDifferences {
  readonly #role: Role

  constructor(role: Role) {
    this.#role = role
  }

  /** The settings with which Confluent's connector does not start. */
  rejected(values: ConnectionValues, properties: Properties): readonly SettingProblem[] {
    const problems: SettingProblem[] = []
    const add = (name: string, problem: string): void =>
      void problems.push({ name, message: `${name} ${problem}.` })

    for (const name of SINGLE_CASE_SETTINGS[this.#role]) {
      if (properties[name]?.split(',').some(hasMixedCase) === true)
        add(name, 'must be all in lower case or all in upper case')
    }
    if (/[a-z]/.test(values['date.calendar.system']))
      add('date.calendar.system', 'must be in upper case')

    const zone = values['db.timezone']
    if (!isZoneId(zone)) add('db.timezone', 'is case-sensitive')
    if (this.#role === 'sink' && SHORT_ZONE.test(zone))
      add('db.timezone', 'must be a full ID, such as America/New_York')

    const { scheme, parameters } = driverOf(values, properties)
    return [...problems, ...this.#apply(VALIDATED_PARAMETERS[scheme], parameters)]
  }

  /** In strict mode, the settings that give another result in Confluent's connector. */
  problems(values: ConnectionValues, properties: Properties, mode: PluginMode): SettingProblem[] {
    if (mode.strict !== true) return []
    return this.#differences(values, properties).map(({ name, message }) => ({
      name,
      message: strictModeProblem(message),
    }))
  }

  /** The same settings as `problems`, for a worker that is not strict. */
  warnings(values: ConnectionValues, properties: Properties): readonly string[] {
    return this.#differences(values, properties).map(({ message }) => message)
  }

  #differences(values: ConnectionValues, properties: Properties): readonly SettingProblem[] {
    const { scheme, parameters, miscased } = driverOf(values, properties)
    const problems = this.#apply(LOSSY_PARAMETERS[scheme], parameters)

    const isCaseSensitive = scheme === 'postgresql' || scheme === 'mysql'
    for (const name of isCaseSensitive ? miscased : []) {
      // These do not affect the result, and Connector/J reads the login in any case.
      if (/^ApplicationName$|Timeout$|^(?:user|password)$/.test(name)) continue
      const problem =
        "is written in another case. It applies here, but the driver of Confluent's JDBC connector ignores it."
      problems.push(parameterProblem(name, problem))
    }

    const zone = values['db.timezone']
    if (/^UTC?[+-]/.test(zone) && findTimeZone(zone) !== UTC) {
      const message = `db.timezone=${zone} applies here, but on Java 17 Confluent's JDBC connector reads it as UTC. Write ${zone.replace(/^UTC?/, 'GMT')}.`
      problems.push({ name: 'db.timezone', message })
    }
    return problems
  }

  #apply(rules: readonly ParameterRule[] | undefined, parameters: Properties): SettingProblem[] {
    return Object.entries(parameters).flatMap(([name, value]) => {
      const rule = rules?.find(
        ({ names, role = this.#role }) => role === this.#role && names.test(name),
      )
      const isAccepted = rule === undefined || value.includes('${') || rule.accepts(value)
      return isAccepted ? [] : [parameterProblem(name, rule.problem)]
    })
  }
}

function driverOf(
  values: ConnectionValues,
  properties: Properties,
): { scheme: string; parameters: Properties; miscased: readonly string[] } {
  try {
    const { parameters, miscased } = targetOf(values, properties)
    return { scheme: values['connection.url'].split(':')[1] ?? '', parameters, miscased }
  } catch (error) {
    // `connectionProblems` reports an invalid URL.
    if (error instanceof ConfigError) return { scheme: '', parameters: {}, miscased: [] }
    throw error
  }
}

function parameterProblem(name: string, problem: string): SettingProblem {
  return { name: 'connection.url', message: `The connection parameter ${name} ${problem}` }
}

function hasMixedCase(text: string): boolean {
  return text !== text.toLowerCase() && text !== text.toUpperCase()
}

/** Java's IDs are case-sensitive. `Intl` corrects the case of an ID, but it may replace an alias. */
function isZoneId(id: string): boolean {
  const zone = findTimeZone(id)
  if (zone === null || /(?:^|\/)[a-z]/.test(id)) return false
  if (zone === UTC || zone.id !== id) return true

  const { timeZone } = new Intl.DateTimeFormat('en-US', { timeZone: id }).resolvedOptions()
  return timeZone === id || timeZone.toLowerCase() !== id.toLowerCase()
}
