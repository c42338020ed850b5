import { ConnectError, followsJava, rejectDifference } from '../../../connect/api/index.ts'
import type { CapturedTable } from '../common/captured-table.ts'
import { DEBEZIUM } from '../common/java-validation.ts'
import { findMismatch, RowDecoder, wireColumnsOf, type TableMap } from './binlog/row-decoder.ts'
import type { MysqlCaptureScope } from './capture-scope.ts'
import type { Catalog, Table, TableName } from './catalog.ts'
import type { Cell } from './cells.ts'
import { recoverDefinitions } from './definition-recovery.ts'
import type { BinlogPosition } from './offsets.ts'
import type { MysqlServer } from './server.ts'

export interface MappedTable {
  readonly definition: Table
  readonly captured: CapturedTable<Cell>
  readonly decoder: RowDecoder
}

interface Entry {
  readonly layout: Buffer
  /** Null if the table's rows are ignored. */
  readonly table: MappedTable | null
}

/** Joins the binlog's table maps, which have no column names, with the catalog's definitions. */
export class TableMaps {
  readonly #scope: MysqlCaptureScope
  readonly #server: MysqlServer
  readonly #catalog: Catalog
  readonly #byName = new Map<string, Entry>()
  readonly #byId = new Map<number, MappedTable | null>()

  constructor(scope: MysqlCaptureScope, server: MysqlServer, catalog: Catalog) {
    this.#scope = scope
    this.#server = server
    this.#catalog = catalog
  }

  /** Returns null for a table whose rows are ignored. */
  get(id: number): MappedTable | null {
    const table = this.#byId.get(id)
    if (table !== undefined) return table
    throw new ConnectError(
      'A row event has no table map, so the offset is not at the start of a transaction',
    )
  }

  /** Returns false if the map is new for a captured table. The caller must then `resolve` it. */
  add(map: TableMap): boolean {
    const known = this.#byName.get(this.#catalog.idOf(map))
    if (known?.layout.equals(map.layout) === true) this.#byId.set(map.id, known.table)
    else if (!this.#scope.captures(map)) this.#remember(map, null)
    else return false
    return true
  }

  /** `from` is the start of the transaction. */
  async resolve(map: TableMap, from: BinlogPosition): Promise<void> {
    if ((await this.#join(map)) === null) return
    const [scope, catalog] = [this.#scope, this.#catalog]
    const subject = `The columns of ${map.database}.${map.name} at ${from.file}:${from.position} are not known.`
    if (this.#givesUpLikeDebezium(map)) {
      return this.#skipOrFail(
        map,
        `${subject} As in ${DEBEZIUM}, the schema history must have the table.`,
      )
    }
    catalog.markUnknown(map)
    const isWanted = (table: TableName): boolean =>
      scope.captures(table) && catalog.get(table) === undefined
    const start = { file: from.file, position: from.position, gtids: null }
    const omitted = await recoverDefinitions(scope, this.#server, catalog, isWanted, start)
    const problem = omitted.get(catalog.idOf(map))?.reason ?? (await this.#join(map))
    if (problem === null) return
    this.#skipOrFail(
      map,
      `${subject} The stored offset has no matching definition, and the server's cannot be used, because ${problem}.`,
    )
  }

  /** Table IDs are valid within one transaction. */
  endTransaction(): void {
    this.#byId.clear()
  }

  /** Call this after DDL. */
  forgetDefinitions(): void {
    this.#byName.clear()
  }

  /** Debezium never asks the server. A table is marked unknown where our own parser is at fault. */
  #givesUpLikeDebezium(map: TableMap): boolean {
    const { context } = this.#scope
    if (this.#catalog.isUnknown(map)) return false
    const subject = `The definition of ${map.database}.${map.name} is read from the server, because the schema history`
    if (this.#catalog.get(map) === undefined) {
      const message = `${subject} lacks it. ${DEBEZIUM} applies inconsistent.schema.handling.mode, and fails by default.`
      return followsJava(context, message)
    }
    rejectDifference(
      context,
      `${subject} does not match the binlog. ${DEBEZIUM} fails if the number of columns differs, and otherwise uses the old definition.`,
    )
    return false
  }

  #skipOrFail(map: TableMap, message: string): void {
    const { values, context } = this.#scope
    const mode = values['inconsistent.schema.handling.mode']
    if (mode === 'fail') {
      throw new ConnectError(`${message} Reset the connector's offsets to take a new snapshot.`)
    }
    if (mode === 'warn') context.warn(`${message} Its rows are skipped until it changes.`)
    this.#remember(map, null)
  }

  /** Returns the reason for a failure, or null. */
  async #join(map: TableMap): Promise<string | null> {
    const definition = this.#catalog.get(map)
    if (definition === undefined) return 'the table does not exist or the user cannot read it'
    const columns = wireColumnsOf(map)
    const mismatch = findMismatch(definition, columns)
    if (mismatch !== null) return mismatch
    await this.#server.loadCharsets(definition)
    const adjustsYears = this.#scope.values['enable.time.adjuster']
    const options = { charsets: this.#server.charsets, adjustsYears }
    const decoder = new RowDecoder(this.#scope.asPublished(definition), columns, options)
    this.#remember(map, { definition, decoder, captured: this.#scope.compile(definition) })
    return null
  }

  #remember(map: TableMap, table: MappedTable | null): void {
    this.#byName.set(this.#catalog.idOf(map), { layout: Buffer.from(map.layout), table })
    this.#byId.set(map.id, table)
  }
}
