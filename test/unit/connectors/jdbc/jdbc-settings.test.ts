import { describe, expect, it } from 'vitest'
import { Database } from '../../../../connectors/jdbc/database.ts'
import { parseJdbcUrl } from '../../../../connectors/jdbc/jdbc-url.ts'
import { sinkSettings } from '../../../../connectors/jdbc/sink/sink-settings.ts'
import { sourceSettings } from '../../../../connectors/jdbc/source/source-settings.ts'

const parse = (url: string) => parseJdbcUrl(`jdbc:${url}`, [], 'UTC')

describe('JDBC URLs', () => {
  it.each([
    [
      'postgresql:shop',
      { login: { host: 'localhost', port: 5432, database: 'shop', sslMode: 'prefer' } },
    ],
    [
      'postgresql://[::1]:1/a%2Fb?password=p%26=&ssl',
      { login: { host: '::1', database: 'a/b', password: 'p&=', sslMode: 'verify-full' } },
    ],
    [
      'postgresql://h/d?options=-c%20a=1&currentSchema=x,y',
      {
        settings: [
          ['a', '1'],
          ['search_path', 'x,y'],
        ],
      },
    ],
    [
      'mysql://u:p@h/d?useSSL=false&serverTimezone=UTC',
      { login: { user: 'u', port: 3306, sslMode: 'disable' }, warnings: [] },
    ],
    ['mysql://h?sslMode=VERIFY_IDENTITY', { login: { database: null, sslMode: 'verify-full' } }],
    ['mariadb://h/d?useSsl=true', { login: { sslMode: 'verify-full' }, bitType: 'BOOLEAN' }],
    ['sqlite:file:/a%20b.db?date_class=TEXT', { path: '/a b.db', writesDatesAsText: true }],
    ['oracle:thin:@//h:1521/pdb', { connectString: 'h:1521/pdb' }],
    ['oracle:thin:@alias?TNS_ADMIN=/etc/tns', { connectString: 'alias', configDir: '/etc/tns' }],
    [
      'oracle:thin:u/"p@?"@h:1521:XE',
      {
        user: 'u',
        password: 'p@?',
        connectString:
          '(DESCRIPTION=(ADDRESS=(PROTOCOL=TCP)(HOST=h)(PORT=1521))(CONNECT_DATA=(SID=XE)))',
      },
    ],
  ])('parses %s', (url, expected) => {
    expect(parse(url)).toMatchObject(expected)
  })

  it('warns about each parameter that has no effect', () => {
    expect(parse('mysql://h/d?autoReconnect=true&serverTimezone=CET').warnings).toEqual([
      'The connection parameter autoReconnect has no effect.',
      'The connection parameter serverTimezone has no effect. Timestamps are converted with db.timezone.',
    ])
  })

  it.each([
    ['sqlserver://h;password=secret', 'must start with'],
    ['postgresql://a,b/d?password=secret', 'must name one server'],
    ['postgresql://h/d?password=secret%', 'invalid escape'],
    ['postgresql://h/d?sslmode=secret', 'sslmode must be one of'],
    [
      'mysql://h/d?trustCertificateKeyStorePassword=secret',
      'trustCertificateKeyStorePassword is not supported',
    ],
    ['oracle:oci:u/secret@db', 'must be jdbc:oracle:thin'],
    ['sqlite::memory:', 'must name a database file'],
  ])('rejects %s without quoting it', (url, message) => {
    expect(() => parse(url)).toThrow(message)
    expect(() => parse(url)).not.toThrow('secret')
  })
})

describe('JDBC errors', () => {
  it.each([
    ['postgresql', '25006'],
    ['postgresql', 'ENOTFOUND'],
    ['mysql', 'ER_OPTION_PREVENTS_STATEMENT'],
    ['mysql', 'ENOTFOUND'],
  ])('reconnects to %s after %s, as a failover requires', (scheme, code) => {
    const properties = { 'connection.url': `jdbc:${scheme}://127.0.0.1/d`, mode: 'bulk' }
    const { dialect } = new Database(sourceSettings.read(properties), properties)
    const cause = Object.assign(new Error(), { code })
    expect(dialect.classify(code === 'ENOTFOUND' ? new Error('', { cause }) : cause)).toBe(
      'transient',
    )
  })
})

describe('JDBC settings', () => {
  const base = { 'connection.url': 'jdbc:postgresql://h/d', mode: 'bulk' }

  it.each([
    [{ query: 'SELECT 1', 'topic.prefix': 't', 'table.whitelist': 'a' }, 'table.whitelist'],
    [{ query: 'SELECT 1', 'topic.prefix': 't', mode: 'incrementing' }, 'incrementing.column.name'],
    [{ mode: 'timestamp' }, 'timestamp.column.name'],
    [{ 'table.exclude.list': 'a' }, 'table.exclude.list'],
    [{ 'table.include.list': '(' }, 'table.include.list'],
    [{ mode: 'timestamp', 'timestamp.columns.mapping': 'a:b' }, 'timestamp.columns.mapping'],
    [{ 'db.timezone': 'Mars/Olympus' }, 'db.timezone'],
    [{ 'dialect.name': 'MySqlDatabaseDialect' }, 'dialect.name'],
    [{ 'connection.socketFactory': 'a.B' }, 'socketFactory'],
    [{ 'jdbc.credentials.provider.class': 'a.B' }, 'jdbc.credentials.provider.class'],
  ])('rejects the source settings %o', (settings, name) => {
    expect(() => sourceSettings.read({ ...base, ...settings })).toThrow(name)
  })

  it.each([
    [{ 'delete.enabled': 'true' }, 'delete.enabled'],
    [{ 'insert.mode': 'UPSERT' }, 'insert.mode'],
    [{ 'pk.mode': 'kafka', 'pk.fields': 'a' }, 'pk.fields'],
  ])('rejects the sink settings %o', (settings, name) => {
    expect(sinkSettings.problems({ ...base, ...settings })).toMatchObject([{ name }])
  })
})

describe('JDBC settings that the Java connector reads differently', () => {
  const base = { 'connection.url': 'jdbc:mysql://h/d' }

  it.each([
    ['db.timezone', 'PST', 'must be a full ID'],
    ['db.timezone', 'America/New_york', 'is case-sensitive'],
    ['db.timezone', 'UTC+8', 'Write GMT+8'],
    ['table.types', 'TABLE,View', 'all in lower case'],
    ['connection.useSSL', '0', 'true, false, yes or no'],
    ['connection.sslmode', 'REQUIRED', 'sslMode is written in another case'],
    ['connection.characterEncoding', 'latin1', 'outside that encoding'],
  ])('warns about %s=%s, and rejects it in strict mode', (name, value, message) => {
    const properties = { ...base, [name]: value }
    expect(sinkSettings.problems(properties)).toEqual([])
    expect(sinkSettings.warnings(properties)).toEqual([expect.stringContaining(message)])
    expect(() => sinkSettings.read(properties, { strict: true })).toThrow(message)
  })

  it.each([
    ['db.timezone', 'CET'],
    ['db.timezone', 'Asia/Kolkata'],
    ['db.timezone', 'America/Port-au-Prince'],
    ['db.timezone', '+02:00'],
    ['table.types', 'TABLE,view'],
    ['connection.serverTimezone', '${env:ZONE}'],
    ['connection.characterSetResults', 'latin1'],
  ])('accepts %s=%s in strict mode', (name, value) => {
    expect(sinkSettings.problems({ ...base, [name]: value }, { strict: true })).toEqual([])
  })
})
