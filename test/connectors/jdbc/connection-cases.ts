import { once } from 'node:events'
import { chownSync, writeFileSync } from 'node:fs'
import { connect, createServer, type AddressInfo, type Socket } from 'node:net'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { PASSWORD, USER } from '../../../fixture/launch/servers/external-server.ts'
import { Database } from '../../../connectors/jdbc/database.ts'
import { sourceSettings } from '../../../connectors/jdbc/source/source-settings.ts'
import { generateCertificates } from '../../../fixture/security/certificates.ts'
import { waitUntil } from '../../support/fixture/connector-runs.ts'
import type { TestDatabase } from './test-database.ts'

const NOBODY = 65_534

/** Writes a CA, a server certificate for 127.0.0.1 and a client certificate. */
export async function writeCertificates(directory: string) {
  const { ca, broker, clients } = await generateCertificates([], [USER])
  const client = clients.get(USER)!
  const texts = { ca, ...broker, clientCert: client.cert, clientKey: client.key }
  const paths = Object.entries(texts).map(([name, text]) => {
    const path = join(directory, name)
    // PostgreSQL requires a private file that belongs to its own user.
    writeFileSync(path, text, { mode: 0o600 })
    if (process.getuid?.() === 0) chownSync(path, NOBODY, NOBODY)
    return [name, path]
  })
  return Object.fromEntries(paths) as typeof texts
}

export type CertificateFiles = Awaited<ReturnType<typeof writeCertificates>>

/** Forwards connections from an address that is not in the server's certificate. */
async function startProxy(db: TestDatabase) {
  const sockets = new Set<Socket>()
  const state = { isFrozen: false, unanswered: 0 }
  const server = createServer((client) => {
    const upstream = connect(db.server.port, '127.0.0.1').on('error', () => client.destroy())
    sockets.add(client)
    client.on('data', (data) => (state.isFrozen ? state.unanswered++ : upstream.write(data)))
    upstream.on('data', (data) => (state.isFrozen ? state.unanswered++ : client.write(data)))
    client.on('error', () => undefined)
    client.on('close', () => {
      sockets.delete(client)
      upstream.destroy()
    })
  })
  await once(server.listen(0, '127.0.0.2'), 'listening')
  const url = `jdbc:${db.kind}://127.0.0.2:${(server.address() as AddressInfo).port}/${db.name}`
  const close = () => {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
  return { url, sockets, state, [Symbol.dispose]: close }
}

function open(url: string) {
  const login = { 'connection.user': USER, 'connection.password': PASSWORD }
  const properties = { 'connection.url': url, mode: 'bulk', ...login }
  const database = new Database(sourceSettings.read(properties), properties)
  return Object.assign(database, { [Symbol.dispose]: () => database.close() })
}

async function select(url: string, sql: string) {
  using database = open(url)
  return await (await (await database.session()).openCursor(sql, 10)).read()
}

export function connectionCases(getDatabase: () => TestDatabase, getFiles: () => CertificateFiles) {
  it("verifies the server's certificate and address", async () => {
    const db = getDatabase()
    const { ca, clientCert, clientKey } = getFiles()
    using proxy = await startProxy(db)
    const trust = `${db.isPostgres ? 'sslrootcert' : 'serverSslCert'}=${ca}`
    const sql = db.isPostgres
      ? 'SELECT version FROM pg_stat_ssl WHERE pid = pg_backend_pid()'
      : "SHOW STATUS LIKE 'Ssl_version'"
    const versionAt = async (url: string) => String(await select(url, sql))
    expect(await versionAt(`${db.url}?sslmode=verify-full&${trust}`)).toContain('TLSv1.3')
    expect(await versionAt(`${proxy.url}?sslmode=verify-ca&${trust}`)).toContain('TLSv1.3')
    await expect(versionAt(`${proxy.url}?sslmode=verify-full&${trust}`)).rejects.toThrow(
      "127.0.0.2 is not in the cert's list",
    )
    await expect(versionAt(`${db.url}?sslmode=verify-ca`)).rejects.toThrow('certificate')
    if (!db.isPostgres) return
    const identified = `${db.url}?sslcert=${clientCert}&sslkey=`
    const identity = sql.replace('version', 'client_dn')
    expect(await select(identified + clientKey, identity)).toEqual([[`/CN=${USER}`]])
    await expect(select(identified + ca, identity)).rejects.toThrow('private key in sslkey')
  })

  it('starts and stops while the server does not respond', async () => {
    const db = getDatabase()
    using proxy = await startProxy(db)
    await db.query('CREATE TABLE frozen (id INT)', 'INSERT INTO frozen VALUES (1)')
    const settings = { mode: 'bulk', 'connection.url': `${proxy.url}?connectTimeout=0` }
    const polling = await db.source('frozen', settings)
    await db.read(polling, `${db.kind}-frozen`, 1)
    proxy.state.isFrozen = true
    await waitUntil(() => proxy.state.unanswered > 0)
    const late = await db.source('late', settings)
    const stateOf = async () => (await db.k.connect.status(late)).connector.state
    await waitUntil(async () => (await stateOf().catch(String)) === 'RUNNING')
    expect(proxy.sockets.size).toBeGreaterThan(1)
    for (const name of [polling, late]) await db.k.connect.request('DELETE', `connectors/${name}`)
    await waitUntil(() => proxy.sockets.size === 0)
  })

  it('times out a slow query', async () => {
    const db = getDatabase()
    const [timeout, sql] = db.isPostgres ? [1, 'SELECT pg_sleep(600)'] : [1000, 'SELECT SLEEP(600)']
    await expect(select(`${db.url}?socketTimeout=${timeout}`, sql)).rejects.toThrow(
      'within 1000 ms',
    )
    const sleeping = "SELECT 1 FROM pg_stat_activity WHERE wait_event = 'PgSleep'"
    if (db.isPostgres) await waitUntil(async () => (await db.query(sleeping)).length === 0)
  })

  it('reconnects a source and a sink whose requests were lost', async () => {
    const db = getDatabase()
    using reads = await startProxy(db)
    using writes = await startProxy(db)
    await db.query('CREATE TABLE lost (id INT PRIMARY KEY)', 'CREATE TABLE found (id INT)')
    const through = (url: string) => ({ 'connection.url': url, 'query.timeout.ms': 1000 })
    await db.source('lost', {
      ...through(reads.url),
      mode: 'incrementing',
      'incrementing.column.name': 'id',
    })
    await db.sink('lost', {
      ...through(writes.url),
      'table.name.format': 'found',
      'max.retries': 100,
    })
    for (const [id, proxy] of [null, reads, writes].entries()) {
      if (proxy !== null) proxy.state.isFrozen = true
      await db.query(`INSERT INTO lost VALUES (${id})`)
      if (proxy !== null) {
        await waitUntil(() => proxy.state.unanswered > 0)
        proxy.state.isFrozen = false
      }
      await expect.poll(() => db.query('SELECT DISTINCT id FROM found')).toHaveLength(id + 1)
    }
  })

  it('does not depend on the defaults of the session', async () => {
    const db = getDatabase()
    const [parameter, sql, expected] = db.isPostgres
      ? ['options=-c%20bytea_output=escape', "SELECT current_setting('bytea_output')", 'hex']
      : ['sessionVariables=autocommit=0', 'SELECT @@autocommit', '1']
    expect(await select(`${db.url}?${parameter}`, sql)).toEqual([[expected]])
  })
}
