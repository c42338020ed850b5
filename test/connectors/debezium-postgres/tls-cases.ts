import { createPrivateKey, X509Certificate } from 'node:crypto'
import { chownSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { USER, type ExternalServer } from '../../../fixture/launch/servers/external-server.ts'
import { generateCertificates } from '../../../fixture/security/certificates.ts'
import { waitUntil } from '../../support/fixture/connector-runs.ts'
import { Database } from './database.ts'

type Settings = Record<string, string>

/** `pg_hba.conf` chooses the login by database name. */
const LOGIN_RULES = `hostssl tls_pem,tls_der,tls_anonymous all 127.0.0.1/32 cert
hostnossl tls_pem,tls_der,tls_anonymous,tls_prefer,tls_require all 127.0.0.1/32 reject
hostssl tls_fallback all 127.0.0.1/32 reject
`
// A connection to this address reaches 127.0.0.1, but it is not in the certificate.
const OTHER_HOST = '0.0.0.0'

export const STREAMS = 'The connector streams'

/** The database, its `database.*` settings, and `STREAMS` or a part of the error. */
export const TLS_CASES: readonly (readonly [string, Settings, string])[] = [
  ['tls_prefer', {}, STREAMS],
  ['tls_fallback', {}, STREAMS],
  ['tls_require', { sslmode: 'require', sslrootcert: 'client.pem' }, STREAMS],
  ['tls_any_host', { sslmode: 'verify-ca', sslrootcert: 'ca.pem', hostname: OTHER_HOST }, STREAMS],
  [
    'tls_pem',
    { sslmode: 'verify-full', sslrootcert: 'ca.pem', sslcert: 'client.pem', sslkey: 'key.pem' },
    STREAMS,
  ],
  [
    'tls_der',
    {
      sslmode: 'verify-full',
      sslrootcert: 'ca.der',
      sslcert: 'client.der',
      sslkey: 'key.der',
      sslpassword: 'key-secret',
    },
    STREAMS,
  ],
  ['tls_anonymous', {}, 'requires a valid client certificate'],
  ['tls_untrusted', { sslmode: 'verify-ca', sslrootcert: 'client.pem' }, 'certificate'],
  [
    'tls_wrong_host',
    { sslmode: 'verify-full', sslrootcert: 'ca.pem', hostname: OTHER_HOST },
    "does not match certificate's altnames",
  ],
  [
    'tls_locked',
    { sslkey: 'key.der', sslpassword: 'wrong-secret' },
    'database.sslkey must contain',
  ],
]

/** Adds the prefix `database.`, and the server's directory to file names. */
export function tlsSettings(server: ExternalServer, settings: Settings): Settings {
  return Object.fromEntries(
    Object.entries(settings).map(([name, value]) => [
      `database.${name}`,
      /\.(?:pem|der)$/.test(value) ? join(server.directory, value) : value,
    ]),
  )
}

/** Enables TLS on a running server, and writes the files that the cases name. */
export async function enableTls(server: ExternalServer): Promise<void> {
  const { ca, broker, clients } = await generateCertificates([], [USER])
  const client = clients.get(USER)!
  const rules = 'data/pg_hba.conf'
  const encryption = { cipher: 'aes-128-cbc', passphrase: 'key-secret' }
  const files = {
    'data/server.crt': broker.cert,
    'data/server.key': broker.key,
    [rules]: LOGIN_RULES + readFileSync(join(server.directory, rules), 'utf8'),
    'ca.pem': ca,
    'ca.der': new X509Certificate(ca).raw,
    'client.pem': client.cert,
    'client.der': new X509Certificate(client.cert).raw,
    'key.pem': client.key,
    'key.der': createPrivateKey(client.key).export({ format: 'der', type: 'pkcs8', ...encryption }),
  }
  const { uid, gid } = statSync(join(server.directory, 'data'))
  for (const [name, content] of Object.entries(files)) {
    const path = join(server.directory, name)
    writeFileSync(path, content, { mode: 0o600 })
    chownSync(path, uid, gid)
  }
  const main = Database.main(server)
  await main.run(
    `ALTER SYSTEM SET ssl_ca_file = '${join(server.directory, 'ca.pem')}'`,
    'ALTER SYSTEM SET ssl = on',
    'SELECT pg_reload_conf()',
  )
  await waitUntil(async () => (await main.run('SHOW ssl'))[0]?.['ssl'] === 'on')
}
