import { isSameColumn, type Column, type Table, type TableName } from '../catalog.ts'
import { ClauseOrder } from './clause-order.ts'
import {
  hasCharset,
  readCharset,
  readColumnDefinition,
  readDefault,
  withCharset,
  type ColumnDefinition,
} from './column-definition.ts'
import { DdlError, type Tokens } from './tokens.ts'

interface Definition extends ColumnDefinition {
  readonly replaces?: string
}

const INDEX_KEYWORDS = ['CONSTRAINT', 'PRIMARY', 'UNIQUE', 'FOREIGN', 'CHECK', 'INDEX', 'KEY']
const OTHER_ITEMS = ['FULLTEXT', 'SPATIAL', 'PARTITION', 'PERIOD FOR', 'SYSTEM VERSIONING']

/**
 * Collects the clauses of a CREATE TABLE or ALTER TABLE statement. Like the server, it applies them
 * together: DROP, CHANGE and RENAME refer to the old column names, and AFTER to the new ones.
 */
export class TableEditor {
  readonly #tokens: Tokens
  readonly #table: Table
  readonly #databaseCharset: string | undefined
  readonly #definitions: Definition[] = []
  readonly #dropped: string[] = []
  readonly #edits: { name: string; changes: Partial<Column> }[] = []
  readonly #indexes: { isPrimary: boolean; columns: readonly string[] }[] = []
  readonly #order: ClauseOrder
  #key: readonly string[]
  #charset: string
  #comment: string | undefined
  #convertsColumns = false

  /** `table.charset` is empty for a new table in a database whose default is not known. */
  constructor(tokens: Tokens, table: Table, databaseCharset: string | undefined) {
    this.#tokens = tokens
    this.#table = table
    this.#databaseCharset = databaseCharset
    this.#order = new ClauseOrder(table)
    this.#key = table.key
    this.#charset = table.charset
    this.#comment = table.comment
  }

  /** Reads a column or an index, as in CREATE TABLE or after ADD. */
  readItem(isColumn = false, mayExist = false): void {
    const tokens = this.#tokens
    if (!isColumn && tokens.isAt(...INDEX_KEYWORDS)) this.#readIndex()
    else if (!isColumn && tokens.accept(...OTHER_ITEMS)) tokens.skipItem()
    else {
      const definition = readColumnDefinition(tokens)
      const { name } = definition.column
      const isAdded = this.#definitions.some(({ column }) => isSameColumn(column.name, name))
      if (!mayExist || !(isAdded || this.#has(name))) this.#define(definition)
    }
  }

  /** Reads table options up to the next comma. */
  readOptions(): void {
    const tokens = this.#tokens
    while (!tokens.isAtItemEnd) {
      const { start } = tokens.current
      const charset = readCharset(tokens)
      if (charset === 'default') this.#charset = this.#databaseCharset ?? ''
      else if (charset !== undefined) this.#charset = charset
      else if (tokens.accept('COMMENT =', 'COMMENT') && !tokens.isAtItemEnd) {
        this.#comment = tokens.next().text
      } else if (tokens.accept('CONVERT TO')) this.#convertsColumns = true
      else if (tokens.current.start === start) tokens.skip()
    }
  }

  /** Reads one clause of ALTER TABLE, other than one that renames the table. */
  readAlteration(): void {
    const tokens = this.#tokens
    if (tokens.accept('ADD')) this.#readAdd()
    else if (tokens.accept('DROP')) this.#readDrop()
    else if (tokens.isAt('CHANGE', 'MODIFY')) this.#readChange()
    else if (tokens.accept('RENAME COLUMN IF EXISTS', 'RENAME COLUMN')) {
      const name = tokens.name()
      tokens.expect('TO')
      const newName = tokens.name()
      this.#edits.push({ name, changes: { name: newName } })
      this.#order.define(newName, name)
    } else if (tokens.accept('ALTER')) {
      tokens.accept('COLUMN')
      tokens.accept('IF EXISTS')
      const name = tokens.name()
      if (tokens.accept('DROP DEFAULT')) this.#edits.push({ name, changes: { default: undefined } })
      if (tokens.accept('SET DEFAULT')) {
        this.#edits.push({ name, changes: { default: readDefault(tokens) } })
      }
    } else if (!tokens.accept('RENAME')) this.readOptions()
    tokens.skipItem()
  }

  /** Reads the column list of a primary key or unique index, and whatever precedes it. */
  readIndexColumns(isPrimary: boolean): void {
    const tokens = this.#tokens
    while (!tokens.isAt('(')) tokens.next()
    const columns = tokens.list(() => {
      // An expression matches no column.
      const name = tokens.isAt('(') ? '' : tokens.name()
      tokens.skipItem()
      return name
    })
    this.#indexes.push({ isPrimary, columns })
    if (isPrimary) this.#order.addPrimaryKey(columns)
  }

  dropPrimaryKey(): void {
    this.#key = []
    this.#order.dropPrimaryKey()
  }

  finish({ database, name }: TableName): Table {
    if (this.#charset === '') throw new DdlError("The database's character set is not known")
    const renamed = new Map<string, string>()
    const columns = this.#keptColumns(renamed)
    for (const { column, after, replaces } of this.#definitions) {
      if (replaces !== undefined && after === undefined) continue
      if (replaces !== undefined) columns.splice(positionOf(columns, column.name), 1)
      if (after === undefined) columns.push(column)
      else columns.splice(after === null ? 0 : positionOf(columns, after) + 1, 0, column)
    }
    if (new Set(columns.map((column) => column.name.toLowerCase())).size < columns.length) {
      throw new DdlError('The statement adds a column that already exists')
    }
    const keptKey = this.#key.flatMap((each) => renamed.get(each) ?? [])
    const primary = this.#primaryKey(columns) ?? (this.#table.hasPrimaryKey ? keptKey : [])
    const finished = columns.map((column) => {
      const isConverted = this.#convertsColumns && hasCharset(column) && column.charset !== 'binary'
      const charset = isConverted ? undefined : column.charset
      const isOptional = column.isOptional && !primary.includes(column.name)
      const isImplied = column.lacksNotNull ?? isOptional !== column.isOptional
      const lacksNotNull = (isImplied && !this.#order.makesRequired(column.name)) || undefined
      return withCharset({ ...column, charset, isOptional, lacksNotNull }, this.#charset)
    })
    const key = [primary, keptKey].find(({ length }) => length > 0) ?? this.#uniqueKey(finished)
    return {
      database,
      name,
      charset: this.#charset,
      columns: finished,
      key,
      hasPrimaryKey: primary.length > 0,
      hadDependentClauses: this.#order.hasDependentClauses || this.#table.hadDependentClauses,
      comment: this.#comment,
    }
  }

  /** Records the new name of each old column in `renamed`. */
  #keptColumns(renamed: Map<string, string>): Column[] {
    return this.#table.columns.flatMap((old) => {
      if (this.#dropped.some((name) => isSameColumn(name, old.name))) return []
      const replacement = this.#definitions.find(({ replaces = '' }) =>
        isSameColumn(replaces, old.name),
      )
      const column = { ...(replacement?.column ?? old) }
      for (const { name, changes } of this.#edits) {
        if (isSameColumn(name, old.name)) Object.assign(column, changes)
      }
      renamed.set(old.name, column.name)
      return [column]
    })
  }

  #primaryKey(columns: readonly Column[]): readonly string[] | undefined {
    const inline = this.#definitions.find(({ index }) => index === 'primary')
    if (inline !== undefined) return [inline.column.name]
    const index = this.#indexes.find(({ isPrimary }) => isPrimary)
    return index?.columns.map((name) => columns[positionOf(columns, name)]?.name ?? name)
  }

  /** Debezium also takes a nullable column with its own UNIQUE attribute as the key. */
  #uniqueKey(columns: readonly Column[]): readonly string[] {
    const inline = this.#definitions.find(({ index }) => index === 'unique')
    if (inline !== undefined) return [inline.column.name]
    for (const index of this.#indexes) {
      const required = index.columns.flatMap((name) =>
        columns.filter((column) => isSameColumn(column.name, name) && !column.isOptional),
      )
      if (required.length === index.columns.length) return required.map(({ name }) => name)
    }
    return []
  }

  #has(name: string): boolean {
    return this.#table.columns.some((column) => isSameColumn(column.name, name))
  }

  #readIndex(): void {
    const tokens = this.#tokens
    if (tokens.accept('CONSTRAINT') && !tokens.isAt(...INDEX_KEYWORDS)) tokens.name()
    if (this.#table.hasPrimaryKey && this.#key.length > 0)
      tokens.accept('PRIMARY KEY IF NOT EXISTS')
    if (tokens.isAt('PRIMARY', 'UNIQUE')) this.readIndexColumns(tokens.isAt('PRIMARY'))
    tokens.skipItem()
  }

  #readAdd(): void {
    const tokens = this.#tokens
    const isColumn = tokens.accept('COLUMN')
    const mayExist = tokens.accept('IF NOT EXISTS')
    if (tokens.isAt('(')) tokens.list(() => this.readItem(false, mayExist))
    else this.readItem(isColumn || mayExist, mayExist)
  }

  #readDrop(): void {
    const tokens = this.#tokens
    if (tokens.accept('PRIMARY KEY')) this.dropPrimaryKey()
    else if (tokens.accept('INDEX', 'KEY', 'CONSTRAINT')) {
      tokens.accept('IF EXISTS')
      if (tokens.name().toUpperCase() === 'PRIMARY') this.dropPrimaryKey()
    } else if (tokens.accept('COLUMN') || !tokens.accept(...INDEX_KEYWORDS, ...OTHER_ITEMS)) {
      const mayBeMissing = tokens.accept('IF EXISTS')
      const name = tokens.name()
      if (!mayBeMissing) positionOf(this.#table.columns, name)
      this.#dropped.push(name)
      this.#order.drop(name)
    }
  }

  #readChange(): void {
    const tokens = this.#tokens
    const isRenamed = tokens.next().text.toUpperCase() === 'CHANGE'
    tokens.accept('COLUMN')
    const mayBeMissing = tokens.accept('IF EXISTS')
    const replaces = isRenamed ? tokens.name() : tokens.current.text
    const definition = readColumnDefinition(tokens)
    if (mayBeMissing && !this.#has(replaces)) return
    const position = positionOf(this.#table.columns, replaces)
    const { comment, formerComment = comment } = this.#table.columns[position] as Column
    const keepsComment = isRenamed && definition.column.comment === undefined
    const column = keepsComment ? { ...definition.column, formerComment } : definition.column
    this.#define({ ...definition, column, replaces })
  }

  #define(definition: Definition): void {
    const { column, after, index, replaces } = definition
    this.#definitions.push(definition)

    this.#order.define(column.name, replaces, after)
    if (index === 'primary') this.#order.addPrimaryKey([column.name])
  }
}

/** Throws `DdlError` if there is no such column. */
function positionOf(columns: readonly Column[], name: string): number {
  const position = columns.findIndex((column) => isSameColumn(column.name, name))
  if (position < 0) throw new DdlError(`Column "${name}" is not known`)
  return position
}
