// Finds the writes that succeed here and that the database would reject from Confluent's sink.
import { followsOriginal, strictModeProblem } from '../../../api/differences.ts'
import { DataError } from '../../../api/errors.ts'
import type { PluginContext } from '../../../api/plugin-types.ts'
import { hasDriverCode } from '../../common/driver-errors.ts'
import type { Database } from '../database.ts'
import type { Session, ValueType } from '../dialect.ts'
import type { RecordField } from './record-fields.ts'

/** The parameter types of PostgreSQL's JDBC driver. It sends dates and times without a type. */
const PARAMETER_TYPES: Partial<Record<ValueType, string>> = {
  INT8: 'int2',
  INT16: 'int2',
  INT32: 'int4',
  INT64: 'int8',
  FLOAT32: 'float4',
  FLOAT64: 'float8',
  BOOLEAN: 'bool',
  STRING: 'varchar',
  BYTES: 'bytea',
  DECIMAL: 'numeric',
}
/** The original casts its parameter to these column types. */
const CAST_TYPES = new Set(['json', 'jsonb', 'uuid'])
/** A type mismatch in an assignment, and a missing operator. */
const MISMATCH_STATES = ['42804', '42883']

/** The table or the database rejects a record. The original reports these, and fails on others. */
export class RejectedRowError extends DataError {}

export interface TypedColumn {
  /** Quoted. */
  readonly name: string
  readonly typeName: string
  /** The type of the record's field, or of its elements. */
  readonly type: ValueType
  readonly isArray: boolean
  /** Whether the statement compares the column instead of assigning it. */
  readonly isCompared: boolean
}

export class OriginalWrites {
  readonly #database: Database
  readonly #context: PluginContext

  constructor(database: Database, context: PluginContext) {
    this.#database = database
    this.#context = context
  }

  /** Throws `RejectedRowError` in strict mode, and otherwise warns once. */
  reject(difference: string): void {
    if (!followsOriginal(this.#context, difference)) return
    throw new RejectedRowError(strictModeProblem(difference))
  }

  /** Asks PostgreSQL whether it accepts the driver's parameter type. Returns null if it does. */
  async findTypeMismatch(
    session: Session,
    table: string,
    { name, typeName, type, isArray, isCompared }: TypedColumn,
  ): Promise<string | null> {
    const { target } = this.#database
    const element = PARAMETER_TYPES[type]
    if (target.kind !== 'postgres' || element === undefined) return null
    const isString = type === 'STRING' && !isArray
    if (isString && (target.hasUntypedStrings || typeName === 'text')) return null
    if (typeName === (isArray ? `_${element}` : element) || CAST_TYPES.has(typeName)) {
      return null
    }
    const parameter = isArray ? `${element}[]` : element
    const test = `${name} = NULL::${parameter}`
    const sql = isCompared ? `SELECT 1 FROM ${table} WHERE ${test}` : `UPDATE ${table} SET ${test}`
    const error = await this.#errorOf(session, `EXPLAIN ${sql}`)
    if (!hasDriverCode(error, ...MISMATCH_STATES)) return null
    const advice = isString ? '; add stringtype=unspecified to connection.url' : ''
    return `The ${typeName} column ${name} of ${table} gets a ${type} field. The original sends it as ${parameter}, which PostgreSQL rejects${advice}`
  }

  /** With `quote.sql.identifiers=never`, the original writes names into its SQL as they are. */
  async checkUnquoted(session: Session, names: readonly string[]): Promise<void> {
    const isOracle = this.#database.target.kind === 'oracle'
    for (const name of names) {
      const sql = `SELECT 1 FROM (SELECT 1 AS one) AS ${name}`
      const isPlain = /^[\p{L}_][\p{L}\d_$]*$/u.test(name)
      if (isPlain && (isOracle || (await this.#errorOf(session, sql)) === null)) continue
      this.reject(
        `The name "${name}" is quoted here. With quote.sql.identifiers=never the original does not quote it, which is a syntax error`,
      )
    }
  }

  /** The original gives MySQL a TEXT column for every string. */
  checkNewColumns(fields: readonly RecordField[]): void {
    const { target } = this.#database
    if (target.kind !== 'mysql') return
    for (const { name, schema, isKey } of fields) {
      const hasDefault = schema.defaultValue !== null && !target.isMariadb
      if (schema.type !== 'STRING' || !(isKey || hasDefault)) continue
      this.reject(
        `The original creates a TEXT column for the string field ${name}, which MySQL rejects ${isKey ? 'as a key' : 'with a default'}; create the table first`,
      )
    }
  }

  async #errorOf(session: Session, sql: string): Promise<unknown> {
    try {
      await session.execute(sql)
      return null
    } catch (error) {
      if (this.#database.isTransient(error)) throw error
      return error
    }
  }
}
