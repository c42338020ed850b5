import type { Column, Literal } from '../catalog.ts'
import { COLUMN_TYPES, type MysqlColumnType } from '../column-types.ts'
import type { Tokens } from './tokens.ts'

type Draft = { -readonly [Name in keyof Column]: Column[Name] }

export interface ColumnDefinition {
  /** The column has no character set if it inherits the table's. See `withCharset`. */
  readonly column: Column
  readonly index: 'primary' | 'unique' | null
  /** The column named by AFTER, or null for FIRST. */
  readonly after?: string | null
}

interface QuotedText {
  readonly text: string
  /** The text with its escape sequences, as it would appear between single quotes. */
  readonly verbatim: string
}

/** Longer spellings come first, because `LONG` is a prefix of `LONG VARBINARY`. */
const SPELLINGS = Object.entries(COLUMN_TYPES)
  .flatMap(([type, { names }]) =>
    names.split(',').map((name) => ({ name, type: type as MysqlColumnType })),
  )
  .filter(({ name }) => name !== '')
  .toSorted((a, b) => b.name.length - a.name.length)
const BINARY_TYPES: Partial<Record<MysqlColumnType, MysqlColumnType>> = {
  char: 'binary',
  varchar: 'varbinary',
  text: 'blob',
}
const NOW = ['CURRENT_TIMESTAMP', 'NOW', 'LOCALTIME', 'LOCALTIMESTAMP']
const MAX_FLOAT_PRECISION = 24

export function readColumnDefinition(tokens: Tokens): ColumnDefinition {
  const column = readType(tokens, tokens.name())
  let index: ColumnDefinition['index'] = null
  let after: ColumnDefinition['after']
  const isSerial = column.typeName === 'SERIAL'
  if (isSerial) Object.assign(column, { typeName: 'BIGINT UNSIGNED', isUnsigned: true })
  for (let isImplied = isSerial; isImplied || !tokens.isAtItemEnd; isImplied = false) {
    if (isImplied || tokens.accept('SERIAL DEFAULT VALUE')) {
      Object.assign(column, { isOptional: false, isGenerated: true })
      index ??= 'unique'
    } else if (tokens.accept('UNIQUE KEY', 'UNIQUE')) index ??= 'unique'
    else if (tokens.accept('PRIMARY KEY', 'KEY')) index = 'primary'
    else if (tokens.accept('FIRST')) after = null
    else if (tokens.accept('AFTER')) after = tokens.name()
    else if (tokens.isAt('PARTITION')) tokens.skipItem()
    else readAttribute(tokens, column)
  }
  return { column, index, after }
}

/** Gives a text column the table's character set, unless it has its own. */
export function withCharset(column: Column, tableCharset: string): Column {
  if (!hasCharset(column)) return column
  const charset = column.charset ?? tableCharset
  const binaryType = charset === 'binary' ? BINARY_TYPES[column.type] : undefined
  return { ...column, charset, type: binaryType ?? column.type }
}

export function hasCharset({ type }: Column): boolean {
  return type in BINARY_TYPES || type === 'enum' || type === 'set'
}

/**
 * Reads a CHARACTER SET or COLLATE clause, and returns the character set that it implies. Returns
 * undefined if there is no such clause or if it implies none.
 */
export function readCharset(tokens: Tokens): string | undefined {
  if (tokens.accept('COLLATE DEFAULT', 'COLLATE = DEFAULT')) return undefined
  if (!tokens.accept('CHARACTER SET', 'CHAR SET', 'CHARSET', 'COLLATE')) return undefined
  tokens.accept('=')
  const [charset] = tokens.name().toLowerCase().split('_')
  // MariaDB's uca1400 collations apply to several character sets.
  return charset === 'uca1400' ? undefined : charset
}

/** Returns undefined for NULL and for an expression. */
export function readDefault(tokens: Tokens): Literal | undefined {
  if (tokens.accept(...NOW)) return { kind: 'now', text: '1970-01-01 00:00:00' }
  if (tokens.isAt('TRUE', 'FALSE')) {
    const { text } = tokens.next()
    return literalOf('text', text.toUpperCase() === 'TRUE' ? '1' : '0', text)
  }
  const sign = tokens.accept('-') ? '-' : ''
  const plus = tokens.accept('+') ? '+' : ''
  const isNational = tokens.accept('N')
  tokens.accept('DATE', 'TIME', 'TIMESTAMP')
  if (tokens.current.kind === 'word' && tokens.current.text.startsWith('_')) tokens.next()

  const { kind, text, start, end } = tokens.current
  if (kind === 'string') {
    const string = readString(tokens)
    const verbatim = isNational ? `N'${string.verbatim}'` : sign + string.verbatim
    return literalOf('text', sign + string.text, verbatim)
  }

  tokens.skip()
  if (kind === 'number') return literalOf('text', sign + text, sign + plus + text)
  if (kind !== 'hex' && kind !== 'bits') return undefined
  // Debezium expects the form x'61', so it drops the last digit of 0x61.
  return literalOf(kind, text, tokens.sql.slice(start + 2, end - 1))
}

function literalOf(kind: Literal['kind'], text: string, verbatim: string): Literal {
  return verbatim === text ? { kind, text } : { kind, text, verbatim }
}

/** Reads adjacent strings as one. */
function readString(tokens: Tokens): QuotedText {
  let text = ''
  let source = ''
  while (tokens.current.kind === 'string') {
    const token = tokens.next()
    text += token.text
    const quoted = tokens.sql.slice(token.start, token.end)
    source += quoted.startsWith('"') ? quoted.replaceAll("'", "''") : quoted
  }
  return { text, verbatim: source.slice(1, -1) }
}

function readType(tokens: Tokens, name: string): Draft {
  const spelling = SPELLINGS.find((each) => tokens.accept(each.name))
  if (spelling === undefined) throw tokens.unexpected(`a known type for column "${name}"`)
  const { type, name: typeName } = spelling
  const column: Draft = {
    name,
    type,
    typeName,
    isUnsigned: false,
    isOptional: true,
    isGenerated: false,
  }
  if (type === 'enum' || type === 'set') {
    const members = tokens.list(() => readMember(tokens))
    column.members = members.map(({ text }) => text)
    if (members.some(({ text, verbatim }) => text !== verbatim))
      column.verbatimMembers = members.map(({ verbatim }) => verbatim)
    column.length = type === 'enum' ? 1 : column.members.length * 2 - 1
  } else if (tokens.isAt('(')) {
    ;[column.length, column.scale] = tokens.list(() => Number(tokens.next().text))
  }
  if (type === 'decimal') {
    column.length ||= 10
    column.scale ??= 0
  }
  if (type === 'bit') column.length ??= 1
  if (type === 'float' && column.scale === undefined) {
    if ((column.length ?? 0) > MAX_FLOAT_PRECISION) column.type = 'double'
  }
  if (typeName === 'REAL' && tokens.mode.realAsFloat) column.type = 'float'
  if (type === 'json' && tokens.mode.isMariadb) {
    // In MariaDB, JSON is an alias.
    Object.assign(column, { type: 'text', typeName: 'LONGTEXT', charset: 'utf8mb4' })
  }
  if (/^N(?:ATIONAL|CHAR|VARCHAR)/.test(typeName)) column.charset = 'utf8'
  return column
}

/** The server removes trailing spaces from members. */
function readMember(tokens: Tokens): QuotedText {
  if (tokens.current.kind !== 'string') throw tokens.unexpected('a string')
  const { text, verbatim } = readString(tokens)
  return { text: text.replace(/ +$/, ''), verbatim }
}

function readAttribute(tokens: Tokens, column: Draft): void {
  if (tokens.accept('NOT NULL')) column.isOptional = false
  else if (tokens.accept('ON DELETE SET', 'ON UPDATE SET')) tokens.next()
  else if (tokens.accept('CONSTRAINT CHECK')) tokens.skip()
  else if (tokens.accept('COLUMN_FORMAT', 'STORAGE', 'CONSTRAINT')) tokens.next()
  else if (tokens.accept('NULL')) column.isOptional = true
  else if (tokens.accept('DEFAULT')) column.default = readDefault(tokens)
  else if (tokens.accept('COMMENT')) column.comment = readString(tokens).text
  else if (tokens.accept('AUTO_INCREMENT', ...NOW)) column.isGenerated = true
  else if (tokens.accept('ASCII')) column.charset = 'latin1'
  else if (tokens.accept('UNICODE')) column.charset = 'ucs2'
  else if (tokens.accept('BYTE')) column.charset = 'binary'
  else if (tokens.accept('REFERENCES')) {
    do tokens.name()
    while (tokens.accept('.'))
  } else if (tokens.isAt('CHARACTER', 'CHAR', 'CHARSET', 'COLLATE')) {
    const { start } = tokens.current
    column.charset = readCharset(tokens) ?? column.charset
    if (tokens.current.start === start) throw tokens.unexpected('CHARACTER SET')
  } else if (tokens.isAt('UNSIGNED', 'ZEROFILL')) {
    if (!column.isUnsigned) column.typeName += ' UNSIGNED'
    if (tokens.isAt('ZEROFILL')) column.typeName += ' ZEROFILL'
    column.isUnsigned = true
    tokens.next()
  } else if (tokens.isAt('SIGNED', 'BINARY')) {
    column.typeName += ` ${tokens.next().text.toUpperCase()}`
  } else tokens.skip()
}
