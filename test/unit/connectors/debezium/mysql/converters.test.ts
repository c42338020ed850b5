// The comparison with Java Debezium covers the results that the converters reproduce.
import { describe, expect, it } from 'vitest'
import { Catalog } from '../../../../../connectors/debezium/mysql/catalog.ts'
import type { Cell } from '../../../../../connectors/debezium/mysql/cells.ts'
import { definitionOf } from '../../../../../connectors/debezium/mysql/connect-types.ts'
import { ColumnConverters } from '../../../../../connectors/debezium/mysql/converters.ts'
import { applyStatement } from '../../../../../connectors/debezium/mysql/ddl/statements.ts'
import { DEFAULT_SQL_MODE } from '../../../../../connectors/debezium/mysql/ddl/tokens.ts'
import { mysqlSettings } from '../../../../../connectors/debezium/mysql/mysql-settings.ts'

function convert(selector: string, type: string, cell: Cell, strict: boolean) {
  const properties = {
    'topic.prefix': 'shop',
    'database.hostname': 'localhost',
    'database.user': 'app',
    converters: 'sink',
    'sink.type': 'io.debezium.connector.binlog.converters.JdbcSinkDataTypesConverter',
    [`sink.selector.${selector}`]: '.*',
  }
  const catalog = new Catalog(0)
  const sql = `CREATE TABLE t (c ${type}) CHARSET latin1`
  applyStatement(catalog, { sql, database: 'd', mode: DEFAULT_SQL_MODE, serverCharset: 'latin1' })
  const table = catalog.tables[0]!
  const warnings: string[] = []
  const converters = new ColumnConverters(properties, {
    strict,
    warn: (text) => warnings.push(text),
  })
  const { columns } = converters.apply(table, definitionOf(table, mysqlSettings.read(properties)))
  return { value: columns[0]!.type!.convert(cell), warnings }
}

describe.each([
  ['string', "ENUM('p')", 'p', 'p', "driver's internal form"],
  ['string', 'TEXT', 'é', 'é', 'damages the text'],
  ['boolean', 'TINYINT UNSIGNED', 200, 1, 'overflows'],
])('JdbcSinkDataTypesConverter with selector.%s on %s', (selector, type, cell, value, reason) => {
  it('fails in strict mode', () => {
    expect(() => convert(selector, type, cell, true)).toThrow(reason)
  })

  it('otherwise keeps the right value and warns', () => {
    expect(convert(selector, type, cell, false)).toEqual({
      value,
      warnings: [expect.stringContaining(reason)],
    })
  })
})
