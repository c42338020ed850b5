// Reads a table's shape in MySQL and SQLite, which both return its CREATE TABLE statement.
import { findColumn, type TableId } from '../../../../../connectors/jdbc/index.ts'
import type { ScratchDatabase } from './scratch-database.ts'
import { findMentioned, findStrings, splitSql, tokenizeGroups, unquote } from './sql-expressions.ts'
import { parseType, type ShapeColumn, type ForeignKey, type TableShape } from './table-shape.ts'

// These match a definition in which each quoted token and each group is a placeholder such as <3>.
const CONSTRAINT_NAME = /\bCONSTRAINT *(?:<\d+>|[^ <]+)/gi
const CHECK = /\bCHECK *(<\d+>)/gi
const REFERENCES =
  /(?:\bFOREIGN +KEY *(<\d+>) *)?\bREFERENCES *(?:(<\d+>)\.)?(<\d+>|[^ <]+) *(<\d+>)?((?: *(?:ON +\w+ +(?:SET +|NO +)?\w+|MATCH +\w+|(?:NOT +)?DEFERRABLE|INITIALLY +\w+))*)/gi
const COLUMN =
  /^(<\d+>|[^ <]+) *(.*?) *(\b(?:PRIMARY|NOT|NULL|UNIQUE|DEFAULT|COLLATE|GENERATED|AS|AUTO_INCREMENT|COMMENT|CHARACTER SET)\b.*)?$/i
/** The engine is not copied, because FEDERATED or MERGE would write to the user's tables. */
const OPTIONS = /DEFAULT CHARSET=\w+|COLLATE=\w+|WITHOUT +ROWID|\bSTRICT\b/gi

export async function readMysqlTable(
  database: ScratchDatabase,
  id: TableId,
): Promise<TableShape | null> {
  const [row] = await database.select(`SHOW CREATE TABLE ${database.nameOf(id)}`)
  const sql = row?.['Create Table']
  if (typeof sql !== 'string') return null

  const triggers = await database.select(`SELECT 1 FROM information_schema.triggers
    WHERE event_object_schema = ${database.literal(id.schema)}
    AND event_object_table = ${database.literal(id.name)}`)
  const enforced = sql.replaceAll(/^ {2}CONSTRAINT .* NOT ENFORCED \*\//gm, '')
  const engine = /^\) ENGINE=(?!InnoDB)(\w+)/m.exec(sql)?.[1]

  return {
    ...parseCreateTable(enforced, id, 'mysql'),
    hasTriggers: triggers.length > 0,
    omitted: [
      /^(?:\/\*!\d+)? PARTITION BY/m.test(sql) ? 'the partitions' : [],
      engine === undefined ? [] : `the engine ${engine}`,
    ].flat(),
  }
}

export async function readSqliteTable(
  database: ScratchDatabase,
  id: TableId,
): Promise<TableShape | null> {
  const objects = await database.select(`SELECT type, sql FROM sqlite_schema
    WHERE tbl_name = ${database.literal(id.name)} COLLATE NOCASE AND sql IS NOT NULL`)
  const statements = objects.map(({ sql }) => String(sql))
  const sql = statements.find((each) => each.startsWith('CREATE TABLE'))
  if (sql === undefined) return null

  const shape = parseCreateTable(sql, id, 'sqlite')
  const indexes = statements
    .filter((each) => each.startsWith('CREATE UNIQUE INDEX'))
    .map((each) => fromFirstGroup(tokenizeGroups(each, 'sqlite')))
  const indexed = indexes.map(([group = '']) =>
    findMentioned(group, shape.columns, 'sqlite').map(({ name }) => name),
  )

  return {
    ...shape,
    indexes: indexes.map((tokens) => tokens.join('')),
    uniqueKeys: [...shape.uniqueKeys, ...indexed],
    hasTriggers: objects.some(({ type }) => type === 'trigger'),
  }
}

function fromFirstGroup(tokens: readonly string[]): readonly string[] {
  return tokens.slice(tokens.findIndex((token) => token.startsWith('(')))
}

function parseCreateTable(sql: string, id: TableId, kind: 'mysql' | 'sqlite'): TableShape {
  const isMysql = kind === 'mysql'
  const hidden: string[] = []
  const hide = (tokens: readonly string[]): string =>
    tokens.map((token) => (/^[("'`[]/.test(token) ? `<${hidden.push(token) - 1}>` : token)).join('')
  const show = (text = ''): string => text.replaceAll(/<(\d+)>/g, (_, at) => hidden[+at] ?? '')
  const split = (group: string): readonly string[] =>
    hide(tokenizeGroups(group.slice(1, -1), kind)).split(',')
  const firstName = (text: string): string => unquote(show(COLUMN.exec(text.trim())?.[1]))
  const namesIn = (group?: string): readonly string[] =>
    group === undefined ? [] : split(show(group)).map(firstName)

  const [body = '', ...options] = fromFirstGroup(tokenizeGroups(sql, kind))
  const parts = split(body).map((part) => part.replaceAll(CONSTRAINT_NAME, '').trim())
  const columns: ShapeColumn[] = []
  const constraints: string[] = []
  const key: string[] = []
  const unique: string[] = []

  for (const part of parts) {
    const rest = part.replaceAll(CHECK, '').replaceAll(REFERENCES, ' ').trim()
    if (/^(?:PRIMARY|UNIQUE)\b/i.test(rest) || (isMysql && rest.startsWith('KEY'))) {
      constraints.push(show(rest))
      key.push(...namesIn(/^PRIMARY +KEY *(<\d+>)/i.exec(rest)?.[1]))
      if (!rest.startsWith('KEY'))
        unique.push(show(/.*(<\d+>)/.exec(rest.split(' COMMENT')[0] ?? '')?.[1]))
    } else if (isMysql ? rest.startsWith('<') : rest !== '') {
      columns.push(parseColumn(rest, show, kind))
      if (/\bPRIMARY\b/i.test(rest)) key.push(firstName(rest))
      if (/\b(?:PRIMARY|UNIQUE)\b/i.test(rest)) unique.push(show(COLUMN.exec(rest)?.[1]))
    }
  }

  const stored = (name: string): string => findColumn(columns, name)?.name ?? name
  const foreignKeysIn = (part: string): readonly ForeignKey[] =>
    [...part.matchAll(REFERENCES)].map(([, own, schema, table, referenced, actions = '']) => ({
      columns: (own === undefined ? [firstName(part)] : namesIn(own)).map(stored),
      parent: { schema: unquote(show(schema)) || id.schema, name: unquote(show(table)) },
      parentColumns: namesIn(referenced),
      actions,
    }))

  return {
    id,
    columns,
    constraints,
    key: key.map(stored),
    uniqueKeys: unique.map((sql) => findMentioned(sql, columns, kind).map(({ name }) => name)),
    checks: [...parts.join().matchAll(CHECK)].map(([, group]) => ({
      expression: show(group).slice(1, -1),
    })),
    foreignKeys: parts.flatMap(foreignKeysIn),
    options: (hide(options).match(OPTIONS) ?? []).join(isMysql ? ' ' : ', '),
    indexes: [],
    hasTriggers: false,
    omitted: [],
  }
}

function parseColumn(
  text: string,
  show: (text?: string) => string,
  kind: 'mysql' | 'sqlite',
): ShapeColumn {
  const [, name, type, clauses = ''] = COLUMN.exec(text) ?? []
  const sqlType = show(type)
  const expression = /\bAS *(<\d+>)/i.exec(clauses)?.[1]

  let filling: ShapeColumn['filling'] = 'none'
  if (/\bDEFAULT\b(?! +NULL)/i.test(clauses)) filling = 'default'
  if (/\bAUTO_?INCREMENT\b/i.test(clauses)) filling = 'serial'
  if (expression !== undefined) filling = 'generated'

  return {
    ...parseType(sqlType, kind, findStrings(splitSql(sqlType, kind))),
    name: unquote(show(name)),
    sqlType,
    filling,
    // A default in MariaDB can advance a sequence of the user.
    definition: show(text.replace(/\bDEFAULT nextval<\d+>/, 'DEFAULT (floor(rand() * 2e9))')),
    isRequired: /\bNOT +NULL\b/i.test(clauses),
    ...(expression !== undefined && { expression: show(expression) }),
  }
}
