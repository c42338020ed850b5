// Debezium's built-in column converters, which replace the usual mapping of some columns.
import {
  BOOLEAN_SCHEMA,
  ConnectError,
  FLOAT32_SCHEMA,
  FLOAT64_SCHEMA,
  followsJava,
  INT16_SCHEMA,
  rejectDifference,
  STRING_SCHEMA,
  type PluginContext,
  type Properties,
  type Value,
} from '../../../connect/api/index.ts'
import type { CapturedColumn as MappedColumn, TableDefinition } from '../common/captured-table.ts'
import { componentsOf } from '../common/component-settings.ts'
import { matchesAny, nameFilter } from '../common/name-filters.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import { parsedWith, stringType, type ColumnType } from '../common/semantic-types.ts'
import {
  dateTimeOf,
  dateType,
  timestampType,
  zonedTimestampType,
  type DateTime,
} from '../common/temporal-types.ts'
import type { Column, Table } from './catalog.ts'
import type { Cell, Timestamp } from './cells.ts'
import {
  JDBC_SINK_SETTINGS,
  MYSQL_CONVERTERS,
  parseFallback,
  TINY_INT_SETTINGS,
  ZERO_DATE_SETTINGS,
  type TemporalKind,
} from './converter-settings.ts'
import { defaultCellOf } from './default-cells.ts'

interface Candidate {
  /** `database.table.column` */
  readonly id: string
  readonly table: Table
  readonly column: Column
  /** Whether the usual mapping gives the schema a default. */
  readonly hasDefault: boolean
}

type Replacement = Pick<MappedColumn<never>, 'type' | 'defaultValue'>
/** Returns null for a column that it does not convert. */
type Converter = (candidate: Candidate) => Replacement | null

/** Debezium passes a converter the binlog's signed value, and then reads at most 32 bits. */
const INTEGER_BITS: Partial<Record<Column['type'], number>> = {
  tinyint: 8,
  smallint: 16,
  mediumint: 24,
}

/** Applies `converters`. The first converter that accepts a column converts it. */
export class ColumnConverters {
  readonly #converters: readonly Converter[]

  constructor(properties: Properties, context: PluginContext) {
    this.#converters = componentsOf(properties, 'converters').map(({ className, options }) => {
      const settings: unknown = MYSQL_CONVERTERS.get(className)
      if (settings === TINY_INT_SETTINGS) return tinyIntConverter(options)
      if (settings === JDBC_SINK_SETTINGS) return jdbcSinkConverter(options, context)
      return zeroDateConverter(options, context)
    })
  }

  /** `definition` is the usual mapping of `table`. */
  apply(table: Table, definition: TableDefinition<Cell>): TableDefinition<Cell> {
    const columns = definition.columns.map((mapped, index) => {
      const column = table.columns[index] as Column
      const id = `${table.database}.${table.name}.${column.name}`
      for (const convert of this.#converters) {
        const replacement = convert({ id, table, column, hasDefault: mapped.defaultValue !== null })
        // The column's type determines the form of its cells.
        if (replacement !== null) return { ...mapped, ...replacement } as MappedColumn<Cell>
      }
      return mapped
    })
    return { ...definition, columns }
  }
}

function replacementOf({ column, hasDefault }: Candidate, type: ColumnType<Cell>): Replacement {
  return { type, defaultValue: hasDefault ? type.convert(defaultCellOf(column, false)) : null }
}

function tinyIntConverter(options: Properties): Converter {
  const values = TINY_INT_SETTINGS.read(options)
  const selects = nameFilter(values.selector)
  const type = { schema: BOOLEAN_SCHEMA, convert: (cell: Cell) => cell !== 0, zero: false }
  return (candidate) => {
    const { typeName, length } = candidate.column
    if (!/^TINYINT(?: UNSIGNED)?$/.test(typeName) || !selects(candidate.id)) return null
    return length === 1 || !values['length.checker'] ? replacementOf(candidate, type) : null
  }
}

function jdbcSinkConverter(options: Properties, context: PluginContext): Converter {
  const values = JDBC_SINK_SETTINGS.read(options)
  const real: ColumnType<Cell> = values['treat.real.as.double']
    ? { schema: FLOAT64_SCHEMA, convert: Number, zero: 0 }
    : { schema: FLOAT32_SCHEMA, convert: (cell) => Math.fround(Number(cell)), zero: 0 }
  const kinds = [
    { name: 'boolean', types: /^boolean$|int$/, typeOf: (at: Candidate) => flagType(at, context) },
    { name: 'real', types: /^(?:float|double|real|decimal)$/, typeOf: () => real },
    { name: 'string', types: /char$|^text$/, typeOf: (at: Candidate) => textType(at, context) },
  ] as const
  const selectors = kinds.map(({ name }) => matchesAny(values[`selector.${name}`]))
  return (candidate) => {
    const { id, column } = candidate
    const kind = kinds[selectors.findIndex((selects) => selects(id))]
    if (kind === undefined) return null
    if (kind.types.test(column.type)) return replacementOf(candidate, kind.typeOf(candidate))
    rejectDifference(
      context,
      `selector.${kind.name} of JdbcSinkDataTypesConverter does not apply to ${id} of type ${column.typeName}. ${DEBEZIUM} converts the driver's internal form of its values.`,
    )
    return null
  }
}

function flagType({ id, column }: Candidate, context: PluginContext): ColumnType<Cell> {
  const bits = column.isUnsigned ? INTEGER_BITS[column.type] : undefined
  const limit = 2 ** ((bits ?? 32) - 1)
  const convert = (cell: Cell): number => {
    const value = Number(cell)
    if (value >= limit || value < -limit) {
      rejectDifference(
        context,
        `JdbcSinkDataTypesConverter gives 1 for every positive value of ${id}. In ${DEBEZIUM}, a large value overflows and can give 0.`,
      )
    }
    return Number(value > 0)
  }
  return { schema: INT16_SCHEMA, convert, zero: 0 }
}

function textType({ id, column }: Candidate, context: PluginContext): ColumnType<Cell> {
  const charset = column.charset ?? ''
  const parameters = { '__debezium.source.column.character_set': charset }
  const isUtf8 = charset.startsWith('utf8')
  const isWide = /^(?:ucs2|utf16|utf32)/.test(charset)
  return parsedWith(stringType(STRING_SCHEMA.with({ parameters })), (cell: Cell) => {
    const text = cell as string
    if (isUtf8 || (!isWide && Buffer.byteLength(text) === text.length)) return text
    rejectDifference(
      context,
      `JdbcSinkDataTypesConverter decodes ${id} as ${charset}. ${DEBEZIUM} decodes it as UTF-8, which damages the text.`,
    )
    return text
  })
}

function zeroDateConverter(options: Properties, context: PluginContext): Converter {
  const values = ZERO_DATE_SETTINGS.read(options)
  const selects = nameFilter(values.selector)
  const targets = new Set(values['target.types'].map((name) => name.toLowerCase()))
  /** For each column that has had a value, the definition of its table at that time. */
  const started = new Map<string, string>()
  return ({ id, table, column, hasDefault }) => {
    const kind = column.type
    if (kind !== 'date' && kind !== 'datetime' && kind !== 'timestamp') return null
    if (!targets.has(kind) || !selects(id)) return null
    const at = parseFallback(kind, options[`column.${id}.fallback`] ?? values[`fallback.${kind}`])
    if (typeof at === 'string') throw new ConnectError(`Invalid column.${id}.fallback: ${at}`)
    const type = temporalType(kind, column.length ?? 0)
    const fallback = at === null ? null : type.convert(dateTimeOf(at.days, at.micros))
    // Debezium takes the first value that it converts for the column's default, even if that is null
    // and is therefore never converted.
    let mayLoseValue = !hasDefault && (column.isOptional || column.default !== undefined)
    const rewrite = (value: Value): Value => {
      if (!mayLoseValue) return value ?? fallback
      mayLoseValue = false
      const definition = JSON.stringify(table)
      const isFirst = started.get(id) !== definition
      started.set(id, definition)
      if (!isFirst || value === null || value === fallback) return value ?? fallback
      const message = `ZeroDateFallbackConverter keeps the first value of ${id}. ${DEBEZIUM} replaces it with the fallback, after each start and each change of the table.`
      return followsJava(context, message) ? fallback : value
    }
    const schema = type.schema.with({ optional: fallback === null })
    const convert = ({ days, micros, storedDays = days }: Timestamp): Value =>
      type.convert({ days: storedDays, micros })
    return {
      type: { schema, convert, zero: fallback, rewrite },
      defaultValue: hasDefault ? fallback : null,
    }
  }
}

/** `time.precision.mode` does not apply. */
function temporalType(kind: TemporalKind, precision: number): ColumnType<DateTime> {
  if (kind === 'date') return parsedWith(dateType('adaptive'), ({ days }: DateTime) => days)
  return kind === 'datetime' ? timestampType('adaptive', precision) : zonedTimestampType(0)
}
