// Debezium's queries return a TIMESTAMP in the server's time zone, and its JDBC driver takes that for
// a time in database.connectionTimeZone. Kafkette's queries use UTC, so they need no such setting.
import { rejectDifference, type Properties, type TaskContext } from '../../../connect/api/index.ts'
import { findTimeZone, UTC, type TimeZone } from '../../common/time-zone.ts'
import type { TableDefinition } from '../common/captured-table.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import type { Cell, Timestamp } from './cells.ts'
import type { MysqlServer } from './server.ts'

const SETTING = 'database.connectionTimeZone'
const WEEK_SECONDS = 604_800
/** A year of weekly instants shows whether the daylight saving rules agree. */
const COMPARED_WEEKS = 53

export class ConnectionZone {
  readonly #name: string
  readonly #setsSessionZone: boolean
  readonly #context: TaskContext
  #differsFromServer = false

  constructor(properties: Properties, context: TaskContext) {
    this.#name = properties[SETTING]?.trim() || 'SERVER'
    this.#setsSessionZone = /^\s*(?:true|yes)\s*$/i.test(
      properties['database.forceConnectionTimeZoneToSession'] ?? '',
    )
    this.#context = context

    if (this.#name !== 'SERVER' && this.#zone === null)
      rejectDifference(context, `${SETTING} is not a known time zone, which ${DEBEZIUM} rejects.`)
  }

  /** LOCAL is the zone of the JVM, and Kafkette behaves like a worker in UTC. */
  get #zone(): TimeZone | null {
    if (this.#name === 'SERVER') return null
    return this.#name === 'LOCAL' ? UTC : findTimeZone(this.#name)
  }

  async compareWith(server: MysqlServer): Promise<void> {
    const zone = this.#zone
    if (zone === null || this.#setsSessionZone) return

    const now = Math.floor(this.#context.nowMs() / 1000)
    const instants = Array.from({ length: COMPARED_WEEKS }, (_, week) => now - week * WEEK_SECONDS)
    const offsets = await server.readZoneOffsets(instants)
    this.#differsFromServer = instants.some(
      (at, index) => zone.offsetAt(at * 1000) / 1000 !== offsets[index],
    )
  }

  /** Makes a table report the difference when a query, and not the binlog, returns a TIMESTAMP. */
  guard(table: TableDefinition<Cell>): TableDefinition<Cell> {
    if (!this.#differsFromServer) return table

    const message = `TIMESTAMP values are read in UTC. ${SETTING}=${this.#name} is not the server's time zone, so ${DEBEZIUM} shifts the values of a snapshot by the difference, but not those from the binlog.`
    const columns = table.columns.map((column) => {
      const { type } = column
      if (type === null || column.typeName !== 'TIMESTAMP') return column

      const convert: typeof type.convert = (cell) => {
        const isFromBinlog = (cell as Timestamp).isPadded === true
        if (!isFromBinlog) rejectDifference(this.#context, message)
        return type.convert(cell)
      }
      return { ...column, type: { ...type, convert } }
    })
    return { ...table, columns }
  }
}
