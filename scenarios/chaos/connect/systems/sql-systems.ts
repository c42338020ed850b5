// The JDBC connectors and Debezium's SQL sources, which get a table of their own.
import { randomInt } from 'node:crypto'
import { UTC } from '../../../../connect/bundled/common/time-zone.ts'
import type { Dialect, Session } from '../../../../connect/bundled/jdbc/dialect.ts'
import { MysqlDialect } from '../../../../connect/bundled/jdbc/dialects/mysql-dialect.ts'
import { PostgresDialect } from '../../../../connect/bundled/jdbc/dialects/postgres-dialect.ts'
import { SqliteDialect } from '../../../../connect/bundled/jdbc/dialects/sqlite-dialect.ts'
import { SqlCalendar } from '../../../../connect/bundled/jdbc/sql-calendar.ts'
import { ConfigError } from '../../../../src/base/errors.ts'
import { poll } from '../../../../src/real/until.ts'
import { parseDatabase } from '../../external/sql-sink.ts'
import {
  capped,
  DEBEZIUM_SCOPE,
  DEBEZIUM_TIMERS,
  findDatabase,
  isTrue,
  noteOf,
  without,
  type Changes,
  type ExternalSystem,
  type Scratch,
  type Settings,
  type SystemPlan,
} from './external-system.ts'

const SLOT_RELEASE_MS = 30_000
const TIMESTAMP_COLUMNS = {
  postgres: "TIMESTAMP(6) NOT NULL DEFAULT (clock_timestamp() AT TIME ZONE 'UTC')",
  mysql: 'DATETIME(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6)',
  sqlite: "TIMESTAMP NOT NULL DEFAULT (strftime('%Y-%m-%d %H:%M:%f', 'now'))",
}
const JDBC_SOURCE_SCOPE =
  /^(?:query(?:\.suffix|\.masked)?|table\.(?:whitelist|blacklist|(?:in|ex)clude\.list|types)|(?:schema|catalog)\.pattern|timestamp\.initial)$/

export function jdbcSource(plan: SystemPlan): ExternalSystem {
  const { settings, scratch } = plan
  return {
    changes: capped(settings, { 'poll.interval.ms': 100, 'connection.backoff.ms': 300 }),
    address: 'connection.url',
    isHarmless: true,
    scratch: () => {
      const table = new ScratchTable(plan.database ?? jdbcUrlOf(settings), scratch)
      const mode = settings['mode'] ?? ''
      const timestamps = mode.includes('timestamp') ? ['changed_at'] : []
      return {
        ...table.asSource(plan.fields, timestamps),
        changes: {
          ...without(settings, JDBC_SOURCE_SCOPE),
          ...without(settings, /^(?:incrementing|timestamp)\.column/),
          'table.whitelist': scratch,
          ...(mode.includes('incrementing') && { 'incrementing.column.name': 'id' }),
          ...(timestamps.length > 0 && {
            'timestamp.column.name': 'changed_at',
            'db.timezone': 'UTC',
          }),
        },
      }
    },
  }
}

export function jdbcSink(plan: SystemPlan): ExternalSystem {
  const { settings, scratch } = plan
  return sqlSink(plan, {
    timers: capped(settings, { 'retry.backoff.ms': 300, 'connection.backoff.ms': 300 }),
    hasStructKey: isKeyed(settings['pk.mode']) && listOf(settings['pk.fields']).length !== 1,
    target: {
      ...without(settings, /^(?:fields\.whitelist|table\.types)$/),
      'table.name.format': scratch,
      'auto.create': 'true',
    },
  })
}

export function debeziumJdbcSink(plan: SystemPlan): ExternalSystem {
  const { settings, scratch } = plan
  return sqlSink(plan, {
    timers: capped(settings, { 'flush.retry.delay.ms': 300 }),
    hasStructKey: isKeyed(settings['primary.key.mode']),
    target: {
      ...without(
        settings,
        /^(?:(?:table|collection)\.(?:name\.format|naming\.strategy)|field\.(?:in|ex)clude\.list)$/,
      ),
      'collection.name.format': scratch,
      'schema.evolution': 'basic',
    },
  })
}

function sqlSink(
  { settings, scratch }: SystemPlan,
  connector: { readonly timers: Changes; readonly hasStructKey: boolean; readonly target: Changes },
): ExternalSystem {
  const inserts = (settings['insert.mode'] ?? 'insert').trim().toLowerCase() === 'insert'
  return {
    changes: connector.timers,
    address: 'connection.url',
    isHarmless:
      inserts && !isTrue(settings['delete.enabled']) && !isTrue(settings['truncate.enabled']),
    needsStructKey: connector.hasStructKey,
    scratch: () => {
      const database = jdbcUrlOf(settings)
      const table = new ScratchTable(database, scratch)
      return {
        changes: connector.target,
        description: table.description,
        sink: { sql: `SELECT 'record', t.* FROM ${scratch} t`, database },
        remove: () => table.remove(),
      }
    },
  }
}

export function debeziumPostgres(plan: SystemPlan): ExternalSystem {
  const { settings, scratch } = plan
  const port = settings['database.port'] ?? '5432'
  const tls = ['sslmode', 'sslrootcert', 'sslcert', 'sslkey', 'sslpassword']
  const parameters = tls.map((name) => [name, settings[`database.${name}`]] as const)
  return debeziumSource(settings, port, () => {
    const url = debeziumUrl(
      'postgresql',
      settings,
      port,
      settings['database.dbname'] ?? '',
      parameters,
    )
    const table = new ScratchTable(plan.database ?? url, scratch)
    const source = table.asSource(plan.fields)
    // The user's slot would lose the changes that the runs consume.
    const slot = `FROM pg_replication_slots WHERE slot_name = '${scratch}'`
    const dropSlot = async (): Promise<true> => {
      await table.execute(`SELECT pg_terminate_backend(active_pid) ${slot}`)
      await table.execute(`SELECT pg_drop_replication_slot(slot_name) ${slot}`)
      return true
    }
    return {
      ...source,
      description: `${table.description}, with a replication slot and a publication of the same name`,
      changes: {
        ...without(settings, DEBEZIUM_SCOPE),
        'table.include.list': `.*\\.${scratch}`,
        'slot.name': scratch,
        'publication.name': scratch,
        'publication.autocreate.mode': 'disabled',
      },
      create: async () => {
        await source.create()
        await table.execute(`CREATE PUBLICATION ${scratch} FOR TABLE ${scratch}`)
      },
      remove: async () => {
        await table.execute(`DROP PUBLICATION IF EXISTS ${scratch}`)
        // A slot stays active until the server has noticed that its client is gone.
        const limits = { timeoutMs: SLOT_RELEASE_MS, everyMs: 100 }
        if ((await poll(limits, () => dropSlot().catch(() => null))) === null) await dropSlot()
        await table.remove()
      },
    }
  })
}

export function debeziumMysql(plan: SystemPlan): ExternalSystem {
  const { settings, scratch } = plan
  const port = settings['database.port'] ?? '3306'
  const parameters = [
    ['sslMode', settings['database.ssl.mode']],
    ['allowPublicKeyRetrieval', 'true'],
  ] as const
  return debeziumSource(settings, port, () => {
    const lists = [
      'database.include.list',
      'table.include.list',
      'database.whitelist',
      'table.whitelist',
    ]
    const database = findDatabase(settings, ...lists)
    if (database === undefined && plan.database === undefined) {
      throw new ConfigError(
        'the runner needs a database for its table; name one in database.include.list, or pass --database',
      )
    }
    const url = plan.database ?? debeziumUrl('mysql', settings, port, database ?? '', parameters)
    return {
      ...new ScratchTable(url, scratch).asSource(plan.fields),
      changes: {
        ...without(settings, DEBEZIUM_SCOPE),
        'table.include.list': `.*\\.${scratch}`,
        'include.schema.changes': 'false',
        // The original would add the scratch table to a history that is stored outside Kafka.
        ...(plan.isJava && {
          ...without(settings, /^schema\.history\.internal(?:$|\.(?:file|redis|s3|jdbc)\.)/),
          'schema.history.internal.kafka.bootstrap.servers': '{bootstrap}',
          'schema.history.internal.kafka.topic': 'schema-history',
        }),
        // The server disconnects a replica whose ID another one uses.
        'database.server.id': `${randomInt(2 ** 30, 2 ** 31)}`,
      },
    }
  })
}

function debeziumSource(settings: Settings, port: string, scratch: () => Scratch): ExternalSystem {
  return {
    changes: { ...capped(settings, DEBEZIUM_TIMERS), 'database.port': port },
    address: 'database.hostname',
    isExactlyOnce: true,
    scratch,
  }
}

/** A table with a generated name, which needs no quotes, and the runner's connection to it. */
class ScratchTable {
  readonly description: string
  readonly #name: string
  readonly #kind: keyof typeof TIMESTAMP_COLUMNS
  readonly #dialect: Dialect
  #session: Session | null = null
  #connection = new AbortController()
  #last: Promise<unknown> = Promise.resolve()

  constructor(database: string, name: string) {
    const target = parseDatabase(database, 'the database')
    const calendar = new SqlCalendar(UTC, true)
    this.#name = name
    this.#kind = target.kind
    if (target.kind === 'sqlite') {
      this.#dialect = new SqliteDialect(target, calendar)
      this.description = `the table ${name} in ${target.path}`
      return
    }
    const { host, port, database: catalog } = target.login
    this.#dialect =
      target.kind === 'postgres'
        ? new PostgresDialect(target, calendar)
        : new MysqlDialect(target, calendar)
    this.description = `the table ${name} in ${host}:${port}/${catalog ?? ''}`
  }

  /** Statements run one after another, so that rows commit in the order of their IDs. */
  execute(sql: string): Promise<void> {
    const result = this.#last.then(async () => {
      this.#session ??= await this.#connect()
      await this.#session.execute(sql)
    })
    this.#last = result.catch(() => this.#disconnect())
    return result
  }

  async remove(): Promise<void> {
    await this.execute(`DROP TABLE IF EXISTS ${this.#name}`)
    this.#disconnect()
  }

  asSource(
    fields: readonly string[],
    timestamps: readonly string[] = [],
  ): Omit<Scratch, 'changes' | 'create'> & { create(): Promise<void> } {
    const names = fields.map((name) => this.#dialect.quote(name))
    const columns = [
      ...names.map((name, index) => `${name} BIGINT NOT NULL${index === 0 ? ' PRIMARY KEY' : ''}`),
      'note VARCHAR(20)',
      ...timestamps.map((name) => `${name} ${TIMESTAMP_COLUMNS[this.#kind]}`),
    ]
    const into = `INSERT INTO ${this.#name} (${names.join(', ')}, note)`
    return {
      description: this.description,
      create: () => this.execute(`CREATE TABLE ${this.#name} (${columns.join(', ')})`),
      remove: () => this.remove(),
      workload: async ({ id }) => {
        await this.execute(`${into} VALUES (${`${id}, `.repeat(names.length)}'${noteOf(id)}')`)
        return true
      },
    }
  }

  async #connect(): Promise<Session> {
    const session = await this.#dialect.connect(this.#connection.signal)
    if (this.#kind === 'mysql') await session.execute("SET autocommit = 1, time_zone = '+00:00'")
    return session
  }

  #disconnect(): void {
    this.#session = null
    this.#connection.abort()
    this.#connection = new AbortController()
  }
}

type Parameters = readonly (readonly [name: string, value: string | undefined])[]

/** Moves the login and the TLS settings into the URL. */
function jdbcUrlOf(settings: Settings): string {
  const parameters = Object.entries(settings).flatMap(([name, value]): Parameters => {
    const [, parameter] =
      /^connection\.(user|password|ssl\w*|currentSchema|allowPublicKeyRetrieval)$/.exec(name) ?? []
    if (name === 'connection.username') return [['user', value]]
    return parameter === undefined ? [] : [[parameter, value]]
  })
  const url = settings['connection.url']?.trim() ?? ''
  return url.startsWith('jdbc:sqlite:') ? url : withParameters(url, parameters)
}

function debeziumUrl(
  scheme: string,
  settings: Settings,
  port: string,
  database: string,
  parameters: Parameters,
): string {
  const host = settings['database.hostname']?.trim() ?? ''
  const server = `${host.includes(':') ? `[${host}]` : host}:${port.trim()}`
  return withParameters(`jdbc:${scheme}://${server}/${encodeURIComponent(database)}`, [
    ['user', settings['database.user']],
    ['password', settings['database.password']],
    ...parameters,
  ])
}

function withParameters(url: string, parameters: Parameters): string {
  const given = parameters.flatMap(([name, value = '']) =>
    value === '' ? [] : `${name}=${encodeURIComponent(value)}`,
  )
  return given.length === 0 ? url : `${url}${url.includes('?') ? '&' : '?'}${given.join('&')}`
}

function isKeyed(mode = ''): boolean {
  return mode.trim().toLowerCase() === 'record_key'
}

function listOf(text = ''): readonly string[] {
  return text.split(',').filter((each) => each.trim() !== '')
}
