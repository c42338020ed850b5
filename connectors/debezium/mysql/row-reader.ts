import { DataError, followsJava } from '../../../connect/api/index.ts'
import type { DatabaseAddress } from '../../databases/database-address.ts'
import { quoteMysqlName } from '../../databases/mysql.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import type { KeyValue, RowLookup, RowReader } from '../common/reselector.ts'
import type { MysqlCaptureScope } from './capture-scope.ts'
import type { Column } from './catalog.ts'
import type { Cell } from './cells.ts'
import { MysqlConnections, type MysqlRawConnection } from './connections.ts'
import { quoteTableName } from './ddl/statements.ts'
import { resultParserOf } from './text-cells.ts'

export class MysqlRowReader implements RowReader<Cell> {
  readonly #scope: MysqlCaptureScope
  readonly #address: DatabaseAddress
  #connections: MysqlConnections | null = null
  #connection: Promise<MysqlRawConnection> | null = null

  constructor(scope: MysqlCaptureScope, address: DatabaseAddress) {
    this.#scope = scope
    this.#address = address
  }

  async read({ table: captured, fields, key }: RowLookup<Cell>): Promise<Cell[] | null> {
    const { values } = this.#scope
    const table = this.#scope.sourceOf(captured)
    this.#connections ??= new MysqlConnections(values, this.#address)
    const connection = await (this.#connection ??= this.#connections.openForReading())
    const columns = fields.map(({ name }, index) => `${quoteMysqlName(name)} c${index}`).join()
    const conditions = key.map(([name, value]) => `${name} = ${literalOf(value)}`).join(' AND ')
    const [row] = await connection.queryRaw(
      `SELECT ${columns} FROM ${quoteTableName(table)} WHERE ${conditions} LIMIT 1`,
    )
    if (row === undefined) return null
    return fields.map(({ index, description }, position) => {
      const bytes = row[position] ?? null
      return bytes && this.#cellOf(table.columns[index] as Column, description, bytes)
    })
  }

  disconnect(): void {
    this.#connections?.destroy()
    this.#connections = this.#connection = null
  }

  #cellOf(column: Column, description: string, bytes: Buffer): Cell {
    const { values, context } = this.#scope
    const message = `${DEBEZIUM} fails on a reselected value of ${description}.`
    if (column.type === 'time' && followsJava(context, `${message} It is converted here.`)) {
      throw new DataError(message)
    }
    const cell = resultParserOf(column, values['enable.time.adjuster'])(bytes)
    // The JDBC driver reads TINYINT(1) as a boolean.
    return column.typeName === 'TINYINT' && column.length === 1 ? Number(cell !== 0) : cell
  }
}

/** Hexadecimal literals mean the same in every SQL mode. */
function literalOf(value: KeyValue): string {
  if (typeof value === 'string') return `_utf8mb4 ${literalOf(Buffer.from(value))}`
  return Buffer.isBuffer(value) ? `X'${value.toString('hex')}'` : String(value)
}
