import type { Client } from 'pg'
import { quotePostgresName } from '../../databases/postgres.ts'
import type { RowLookup, RowReader } from '../common/reselector.ts'
import { quoteTable } from './catalog.ts'
import { PostgresConnections } from './connections.ts'
import type { PostgresValues } from './postgres-settings.ts'

export class PostgresRowReader implements RowReader<string> {
  readonly #values: PostgresValues
  #connections: PostgresConnections | null = null
  #client: Promise<Client> | null = null

  constructor(values: PostgresValues) {
    this.#values = values
  }

  async read({ table, fields, key }: RowLookup<string>): Promise<(string | null)[] | null> {
    this.#connections ??= new PostgresConnections(this.#values)
    const client = await (this.#client ??= this.#connections.openForQueries())
    const columns = fields.map(({ name }) => quotePostgresName(name)).join()
    const conditions = key.map(([name], index) => `${name} = $${index + 1}`).join(' AND ')
    const { rows } = await client.query<(string | null)[]>({
      text: `SELECT ${columns} FROM ${quoteTable(table.definition)} WHERE ${conditions} LIMIT 1`,
      values: key.map(([, value]) =>
        value === null || Buffer.isBuffer(value) ? value : value.toString(),
      ),
      rowMode: 'array',
    })
    return rows[0] ?? null
  }

  disconnect(): void {
    this.#connections?.destroy()
    this.#connections = this.#client = null
  }
}
