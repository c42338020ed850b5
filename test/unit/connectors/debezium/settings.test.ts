import { describe, expect, it } from 'vitest'
import type { ConnectorSettings, SettingTable } from '../../../../connect/api/connector-settings.ts'
import type { Properties } from '../../../../connect/api/plugin-types.ts'
import { mysqlSettings } from '../../../../connectors/debezium/mysql/mysql-settings.ts'
import { POSTGRES_SETTINGS } from '../../../../connectors/debezium/postgres/postgres-settings.ts'
import { ConfigError } from '../../../../src/base/errors.ts'
import { readVectors } from '../../../support/connect/connect-vectors.ts'

type Verdicts = readonly (readonly [setting: string, verdicts: string])[]

const java = readVectors<{
  probes: string[]
  base: Properties
  postgres: Verdicts
  mysql: Verdicts
}>('debezium-settings')
const STRICT = { strict: true }
const HISTORY = 'schema.history.internal'
const CONVERTERS = 'io.debezium.connector.binlog.converters'
const RESELECT = 'io.debezium.processors.reselect.ReselectColumnsPostProcessor'
const SETTINGS: Record<'postgres' | 'mysql', ConnectorSettings<SettingTable>> = {
  postgres: POSTGRES_SETTINGS,
  mysql: mysqlSettings,
}
const { 'database.server.id': serverId = '', 'database.dbname': dbname = '', ...shared } = java.base
const BASES = {
  postgres: { ...shared, 'database.dbname': dbname, 'plugin.name': 'pgoutput' },
  mysql: {
    ...shared,
    'database.server.id': serverId,
    [`${HISTORY}.kafka.topic`]: 'history',
    [`${HISTORY}.kafka.bootstrap.servers`]: 'localhost:9092',
  },
}

/** Returns the first problem, or null. */
function problemWith(connector: keyof typeof BASES, more: Properties, mode = {}): string | null {
  try {
    SETTINGS[connector].read({ ...BASES[connector], ...more }, mode)
    return null
  } catch (error) {
    if (error instanceof ConfigError) return error.message
    throw error
  }
}

describe.each(['postgres', 'mysql'] as const)('the settings of the %s connector', (connector) => {
  const settings = SETTINGS[connector]
  const warningsOf = (more: Properties, mode = {}) =>
    settings.warnings({ ...BASES[connector], ...more }, mode)
  // Debezium's internal.* settings are not documented.
  const probes = java[connector]
    .filter(([name]) => !name.startsWith('internal.'))
    // Both connectors have the same rules for the settings that they share, apart from the modes.
    .filter(
      ([name]) =>
        connector === 'postgres' ||
        name.endsWith('mode') ||
        !java.postgres.some(([each]) => each === name),
    )
    .flatMap(([name, verdicts]) =>
      java.probes.map((value, index) => ({ name, value, isValid: verdicts[index] === 'y' })),
    )

  it('include every setting that Debezium defines', () => {
    const isKnown = (name: string) => settings.config.keys.has(name) || settings.knows(name)
    expect(java[connector].map(([name]) => name).filter((name) => !isKnown(name))).toEqual([])
    expect([warningsOf({}), warningsOf({}, STRICT)]).toEqual([[], []])
  })

  it('reject in strict mode every value that Debezium rejects, and otherwise warn', () => {
    const missed = probes.filter(({ name, value, isValid }) => {
      // This one is defined but never read.
      if (isValid || name === 'heartbeat.topics.prefix') return false
      if (settings.config.keys.has(name) && settings.config.problemWith(name, value) !== null)
        return false
      if (problemWith(connector, { [name]: value }, STRICT) === null) return true
      if (problemWith(connector, { [name]: value }) !== null) return false
      return !warningsOf({ [name]: value }).some((text) => text.includes('3.7.1 rejects'))
    })
    expect(missed.map(({ name, value }) => `${name}=${value}`)).toEqual([])
  })

  it('do not claim that Debezium rejects a value that it accepts', () => {
    const claimed = probes.filter(
      ({ name, value, isValid }) =>
        isValid && problemWith(connector, { [name]: value }, STRICT)?.includes('3.7.1 rejects'),
    )
    expect(claimed.map(({ name, value }) => `${name}=${value}`)).toEqual([])
  })

  it('treat as removed only the names that Debezium does not define', () => {
    const defined = new Set(java[connector].map(([name]) => name))
    const removed = Object.keys(settings.definition.removed ?? {})
    expect(removed.filter((name) => defined.has(name))).toEqual(['heartbeat.topics.prefix'])
  })

  it('apply column.blacklist with a warning, and ignore it in strict mode', () => {
    const properties = { ...BASES[connector], 'column.blacklist': 'public.users.ssn' }
    expect(settings.read(properties)['column.exclude.list']).toBe('public.users.ssn')
    expect(settings.read(properties, STRICT)['column.exclude.list']).toBeNull()
    expect(settings.warnings(properties)).toEqual([
      expect.stringContaining('Debezium 3.7.1 ignores this removed setting'),
    ])
  })

  it.each([
    ['converters', 'c.type'],
    ['post.processors', 'c.type'],
    ['post.processors', 'post.processors.c.type'],
  ])('reject a custom class in %s by name', (list, name) => {
    expect(problemWith(connector, { [list]: 'c', [name]: 'com.example.Mine' })).toContain(
      `${name} names the Java class com.example.Mine`,
    )
    expect(problemWith(connector, { [list]: 'c' })).toContain('c.type is not set')
  })

  it('know the settings of a post-processor only if it is listed', () => {
    const listed = { 'post.processors': 'r', 'post.processors.r.type': RESELECT }
    expect(settings.knows('post.processors.r.reselect.null.values', listed)).toBe(true)
    expect(settings.knows('post.processors.r.reselect.null.value', listed)).toBe(false)
    expect(settings.knows('post.processors.r.type', {})).toBe(false)
    const cached = { ...listed, 'post.processors.r.reselect.cache.enabled': 'true' }
    expect(problemWith(connector, cached)).toContain('reselect.cache.enabled is not supported')
  })
})

describe('the MySQL connector', () => {
  it.each([
    ['database.server.id', undefined],
    [`${HISTORY}.kafka.topic`, undefined],
    ['tasks.max', '2'],
  ])('needs another %s in strict mode, as Debezium does', (name, value) => {
    const { [name]: _, ...others }: Properties = BASES.mysql
    const properties = value === undefined ? others : { ...others, [name]: value }
    expect(mysqlSettings.problems(properties)).toEqual([])
    expect(mysqlSettings.warnings(properties).join()).toContain('Debezium 3.7.1')
    expect(mysqlSettings.problems(properties, STRICT)).toMatchObject([{ name }])
  })

  it.each([
    ['TinyIntOneToBooleanConverter', 'selector', '(', 'Invalid regex'],
    ['ZeroDateFallbackConverter', 'fallback.date', '2020-02-30', 'such as 1970-01-01'],
    ['ZeroDateFallbackConverter', 'fallback.timestamp', '2020-01-01T00:00', 'such as'],
  ])('rejects %s with %s=%s', (type, name, value, message) => {
    const properties = { converters: 'c', 'c.type': `${CONVERTERS}.${type}`, [`c.${name}`]: value }
    expect(problemWith('mysql', properties)).toContain(message)
  })
})
