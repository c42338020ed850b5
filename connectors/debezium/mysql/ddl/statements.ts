// Applies the DDL statements of the binlog to the table definitions. node-sql-parser 5.4 and
// sql-ddl-to-json-schema 6.0 are not used: both ignore the contents of versioned comments such as
// `/*!50100 UNSIGNED */`, which the server executes, and each rejects valid statements, such as
// ALTER COLUMN ... DROP DEFAULT and RENAME COLUMN respectively.
import { quoteMysqlName } from '../../../databases/mysql.ts'
import { emptyTable, type Catalog, type Table, type TableName } from '../catalog.ts'
import { readCharset } from './column-definition.ts'
import { TableEditor } from './table-editor.ts'
import { DdlError, Tokens, type SqlMode } from './tokens.ts'

export interface DdlStatement {
  readonly sql: string
  /** The session's default database. */
  readonly database: string
  readonly mode: SqlMode
  readonly serverCharset: string
}

export type SchemaChange = TableChange | DatabaseChange

export interface TableChange extends TableName {
  readonly type: 'CREATE' | 'ALTER' | 'DROP' | 'TRUNCATE'
  readonly ddl: string
  /** The new definition. It is missing after a DROP, or if it is not known. */
  readonly table?: Table
  readonly previous?: TableName
  /** CREATE with IF NOT EXISTS, which MySQL logs even if it has no effect. */
  readonly mayExist?: boolean
  /** Why the statement could not be applied. */
  readonly problem?: string
}

interface DatabaseChange {
  readonly type: 'DATABASE'
  readonly database: string
  /** For `source.table`. Debezium sets it to '' for a statement that it does not interpret. */
  readonly name?: ''
  readonly mayExist?: boolean
  readonly ddl: string
}

/** Debezium publishes no schema change event for these kinds of object. */
const UNPUBLISHED_OBJECTS = ['USER', 'ROLE', 'VIEW', 'FUNCTION', 'PROCEDURE', 'TRIGGER', 'SERVER']
const OBJECTS = [
  'TABLE',
  'TABLES',
  'SEQUENCE',
  'DATABASE',
  'SCHEMA',
  'INDEX',
  'EVENT',
  ...UNPUBLISHED_OBJECTS,
]
/** A MariaDB sequence is a table with these columns, and the binlog has row events for it. */
const SEQUENCE_COLUMNS = `(next_not_cached_value BIGINT(21) NOT NULL,
  minimum_value BIGINT(21) NOT NULL, maximum_value BIGINT(21) NOT NULL,
  start_value BIGINT(21) NOT NULL, increment BIGINT(21) NOT NULL,
  cache_size BIGINT(21) UNSIGNED NOT NULL, cycle_option TINYINT(1) UNSIGNED NOT NULL,
  cycle_count BIGINT(21) NOT NULL)`

/**
 * Applies a statement to the catalog and returns its changes. If the statement's effect on a table
 * cannot be determined, the table is removed from the catalog, so that no row is decoded with a
 * stale definition. Throws `DdlError` only if the table's name cannot be read.
 */
export function applyStatement(catalog: Catalog, statement: DdlStatement): readonly SchemaChange[] {
  return new StatementReader(catalog, statement).read()
}

/** Whether a session logged a change of rows as a statement. */
export function isDml({ sql, mode }: DdlStatement): boolean {
  return new Tokens(sql, mode).isAt('INSERT', 'UPDATE', 'DELETE', 'REPLACE')
}

export function quoteTableName({ database, name }: TableName): string {
  return `${quoteMysqlName(database)}.${quoteMysqlName(name)}`
}

class StatementReader {
  readonly #catalog: Catalog
  readonly #statement: DdlStatement
  readonly #tokens: Tokens

  constructor(catalog: Catalog, statement: DdlStatement) {
    this.#catalog = catalog
    this.#statement = statement
    this.#tokens = new Tokens(statement.sql, statement.mode)
  }

  read(): readonly SchemaChange[] {
    const tokens = this.#tokens
    if (tokens.accept('SET STATEMENT')) while (!tokens.accept('FOR')) tokens.skip()
    if (tokens.accept('TRUNCATE TABLE', 'TRUNCATE')) {
      return [{ type: 'TRUNCATE', ...this.#readName(), ddl: this.#statement.sql }]
    }
    if (tokens.accept('RENAME TABLE', 'RENAME TABLES')) return this.#renameTables()
    if (!tokens.isAt('CREATE', 'ALTER', 'DROP')) return []
    const verb = tokens.next().text.toUpperCase()
    const modifiers = new Set<string>()
    while (!tokens.isAt(...OBJECTS) && !tokens.isAtItemEnd) {
      modifiers.add(tokens.next().text.toUpperCase())
    }
    if (modifiers.has('TEMPORARY') || tokens.isAt(...UNPUBLISHED_OBJECTS)) return []
    if (tokens.accept('DATABASE', 'SCHEMA')) return [this.#changeDatabase(verb, modifiers)]
    if (tokens.accept('INDEX')) return this.#changeIndex(verb, modifiers.has('UNIQUE'))
    if (verb !== 'ALTER' && tokens.accept('SEQUENCE')) {
      if (verb === 'DROP') return this.#dropTables()
      return this.#createTable(new Tokens(SEQUENCE_COLUMNS, tokens.mode))
    }
    if (!tokens.accept('TABLE', 'TABLES')) return [this.#otherChange()]
    if (verb === 'CREATE') return this.#createTable(tokens)
    return verb === 'ALTER' ? [this.#alterTable()] : this.#dropTables()
  }

  #readName(): TableName {
    const first = this.#tokens.name()
    const name = this.#tokens.accept('.')
      ? { database: first, name: this.#tokens.name() }
      : { database: this.#statement.database, name: first }
    return this.#catalog.canonicalNameOf(name)
  }

  #databaseChange(database: string): DatabaseChange {
    return { type: 'DATABASE', database, ddl: this.#statement.sql }
  }

  #otherChange(): DatabaseChange {
    return { ...this.#databaseChange(this.#statement.database), name: '' }
  }

  #changeDatabase(verb: string, modifiers: ReadonlySet<string>): DatabaseChange {
    const tokens = this.#tokens
    const isConditional = tokens.accept('IF NOT EXISTS', 'IF EXISTS')
    const isNamed = !tokens.isAt('DEFAULT', 'CHARACTER', 'CHARSET', 'COLLATE') || verb !== 'ALTER'
    const database = isNamed ? tokens.name() : this.#statement.database
    if (verb === 'DROP' || modifiers.has('REPLACE')) this.#catalog.dropDatabase(database)
    const exists = this.#catalog.charsetOf(database) !== undefined
    if (verb === 'DROP' || (isConditional && exists)) return this.#databaseChange(database)
    const { serverCharset } = this.#statement
    let charset = verb === 'CREATE' ? serverCharset : undefined
    while (tokens.current.kind !== 'end') {
      const { start } = tokens.current
      charset = readCharset(tokens) ?? charset
      if (tokens.current.start === start) tokens.skip()
    }
    if (charset !== undefined) {
      this.#catalog.setDatabase(database, charset === 'default' ? serverCharset : charset)
    }
    return { ...this.#databaseChange(database), mayExist: isConditional }
  }

  /** `tokens` has the part of the statement after the name. */
  #createTable(tokens: Tokens): readonly SchemaChange[] {
    const mayExist = this.#tokens.accept('IF NOT EXISTS')
    const name = this.#readName()
    // MariaDB logs the statement only if it creates the table.
    const mayBeIgnored = this.#catalog.isUnknown(name) && !tokens.mode.isMariadb
    if (mayExist && (mayBeIgnored || this.#catalog.get(name) !== undefined)) {
      return [this.#otherChange()]
    }
    const change = this.#define('CREATE', name, () => {
      if (tokens.accept('LIKE', '( LIKE')) {
        const original = this.#catalog.get(this.#readName())
        return original && { ...original, ...name }
      }
      const charset = this.#catalog.charsetOf(name.database) ?? ''
      const editor = this.#editorOf(emptyTable(name, charset), tokens)
      tokens.list(() => editor.readItem())
      do editor.readOptions()
      while (tokens.accept(','))
      return editor.finish(name)
    })
    return [{ ...change, mayExist }]
  }

  #alterTable(): TableChange {
    const tokens = this.#tokens
    tokens.accept('IF EXISTS')
    const previous = this.#readName()
    const renamed = this.#findNewName()
    const name = renamed ?? previous
    const table = this.#catalog.get(previous)
    if (renamed !== undefined) this.#catalog.delete(previous)
    const change = this.#define('ALTER', name, () => {
      if (table === undefined) return undefined
      const editor = this.#editorOf(table)
      if (!tokens.accept('NOWAIT') && tokens.accept('WAIT')) tokens.next()
      // The commas in these clauses separate partitions or columns, not clauses.
      do
        if (tokens.accept('ORDER BY', 'DROP PARTITION')) break
        else editor.readAlteration()
      while (tokens.accept(','))
      return editor.finish(name)
    })
    return renamed === undefined ? change : { ...change, previous }
  }

  /** Looks ahead, because the new name matters even if another clause cannot be read. */
  #findNewName(): TableName | undefined {
    const sql = this.#statement.sql.slice(this.#tokens.current.start)
    const ahead = new StatementReader(this.#catalog, { ...this.#statement, sql })
    const tokens = ahead.#tokens
    let name: TableName | undefined
    while (tokens.current.kind !== 'end') {
      if (!tokens.accept('RENAME')) tokens.skip()
      else if (!tokens.isAt('COLUMN', 'INDEX', 'KEY')) {
        tokens.accept('TO', 'AS', '=')
        name = ahead.#readName()
      }
    }
    return name
  }

  #changeIndex(verb: string, isUnique: boolean): readonly SchemaChange[] {
    const tokens = this.#tokens
    tokens.accept('IF NOT EXISTS', 'IF EXISTS')
    const isPrimary = tokens.name().toUpperCase() === 'PRIMARY'
    while (!tokens.accept('ON')) tokens.next()
    const name = this.#readName()
    const table = this.#catalog.get(name)
    const changesKey = verb === 'DROP' ? isPrimary : isUnique && (table?.key.length ?? 0) === 0
    if (!changesKey) return [this.#otherChange()]
    const change = this.#define('ALTER', name, () => {
      if (table === undefined) return undefined
      const editor = this.#editorOf(table)
      if (verb === 'DROP') editor.dropPrimaryKey()
      else editor.readIndexColumns(false)
      return editor.finish(name)
    })
    return [change]
  }

  #dropTables(): readonly SchemaChange[] {
    const tokens = this.#tokens
    tokens.accept('IF EXISTS')
    const prefix = tokens.sql.slice(0, tokens.current.start)
    const changes: TableChange[] = []
    do {
      const name = this.#readName()
      this.#catalog.delete(name)
      changes.push({ type: 'DROP', ...name, ddl: prefix + quoteTableName(name) })
    } while (tokens.accept(','))
    return changes
  }

  #renameTables(): readonly SchemaChange[] {
    const tokens = this.#tokens
    tokens.accept('IF EXISTS')
    const changes: TableChange[] = []
    do {
      const { start } = tokens.current
      const previous = this.#readName()
      while (!tokens.accept('TO')) tokens.next()
      const name = this.#readName()
      const table = this.#catalog.get(previous)
      this.#catalog.delete(previous)
      const ddl = `RENAME TABLE ${tokens.sql.slice(start, tokens.current.start).trim()}`
      const change = this.#define('ALTER', name, () => table && { ...table, ...name })
      changes.push({ ...change, previous, ddl })
    } while (tokens.accept(','))
    return changes
  }

  #editorOf(table: Table, tokens = this.#tokens): TableEditor {
    return new TableEditor(tokens, table, this.#catalog.charsetOf(table.database))
  }

  #define(type: TableChange['type'], name: TableName, build: () => Table | undefined): TableChange {
    const change = { type, ...name, ddl: this.#statement.sql }
    try {
      const table = build()
      if (table === undefined) this.#catalog.markUnknown(name)
      else this.#catalog.set(table)
      return { ...change, table }
    } catch (error) {
      if (!(error instanceof DdlError)) throw error
      this.#catalog.markUnknown(name)
      return { ...change, problem: error.message }
    }
  }
}
