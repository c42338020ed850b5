import { describe, expect, it } from 'vitest'
import { Plugins } from '../../../../connect/plugins/plugins.ts'
import { debeziumJdbcSettings } from '../../../../connectors/debezium/jdbc/sink-settings.ts'
import { bundledPlugins } from '../../../../connectors/index.ts'

const BASE = { 'connection.url': 'jdbc:mysql://db/shop', 'connection.username': 'app' }

describe("the settings of Debezium's JDBC sink", () => {
  it("leave the simple names to Confluent's sink", () => {
    const plugins = new Plugins(bundledPlugins)
    const classOf = (name: string) => plugins.lookUp(['sink'], name)?.className
    const debezium = 'io.debezium.connector.jdbc.JdbcSinkConnector'
    const confluent = 'io.confluent.connect.jdbc.JdbcSinkConnector'
    const names = ['JdbcSink', 'JdbcSinkConnector', debezium]
    expect(names.map(classOf)).toEqual([confluent, confluent, debezium])
  })

  it.each([
    ['connection.url', 'jdbc:sqlserver://db;password=hunter2'],
    ['connection.url', 'jdbc:mysql://db/shop?password=hunter2&connectionTimeZone=SERVER'],
    ['hibernate.dialect', 'org.hibernate.dialect.PostgreSQLDialect'],
    ['hibernate.default_schema', 'shop'],
    ['column.naming.strategy', 'com.example.UpperCase'],
    ['table.naming.strategy', 'com.example.UpperCase', 'collection.naming.strategy'],
    ['dialect.postgres.unnest.insert.enabled', 'true'],
    ['insert.mode', 'upsert'],
  ])('reject %s=%s by name', (name, value, reported = name) => {
    const problems = debeziumJdbcSettings.problems({ ...BASE, [name]: value })
    expect(problems.map((problem) => problem.name)).toEqual([reported])
    expect(problems[0]?.message).not.toContain('hunter2')
  })

  it.each([
    ['connection.pool.max_size', '8', 'has no effect'],
    ['hibernate.c3p0.idle_test_period', '300', 'has no effect'],
    ['delete.enabled', 'true', 'deletes every row'],
    ['insert.mode', 'update', 'updates every row'],
    ['primary.key.fields', 'a, b', 'white space'],
  ])('accept %s=%s with a warning', (name, value, text) => {
    const properties = { ...BASE, [name]: value }
    expect(debeziumJdbcSettings.problems(properties)).toEqual([])
    expect(debeziumJdbcSettings.warnings(properties)).toEqual([expect.stringContaining(text)])
  })
})
