// MIT's KDC on 127.0.0.1, with its own database and krb5.conf, and without DNS look-ups.
import { execFileSync, spawnSync } from 'node:child_process'
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { KRB5_MODULE } from '../../../src/base/jaas-config.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { ServerFolder } from '../../support/process/server-files.ts'

export const SERVICE = 'kafka/localhost'
const PATH = `${process.env.PATH}:/usr/sbin`
const PACKAGES = 'krb5-kdc krb5-admin-server krb5-user kcat libsasl2-modules-gssapi-mit'

/** Prints a warning if a program is missing. In CI, that is an error. */
export function hasKerberos(): boolean {
  const script = 'for each in krb5kdc kadmin.local kinit kcat; do command -v $each || exit 1; done'
  if (spawnSync('sh', ['-c', script], { env: { PATH } }).status === 0) return true
  const message = `The Kerberos tests need Debian's ${PACKAGES}`
  if (process.env.CI === 'true') throw new Error(message)
  console.warn(`Skipped: ${message}`)
  return false
}

export class Kdc implements AsyncDisposable {
  readonly realm: string
  readonly #folder = new ServerFolder()
  readonly conf = this.path('krb5.conf')
  /** Keeps the library away from the user's caches too. */
  readonly env = {
    PATH,
    KRB5_CONFIG: this.conf,
    KRB5_KDC_PROFILE: this.conf,
    KRB5CCNAME: this.path('no-cache'),
    KRB5RCACHEDIR: this.#folder.path,
  }
  #process: LaunchedProcess | null = null

  private constructor(realm: string, port: number) {
    this.realm = realm
    const conf = `[libdefaults]
      default_realm = ${realm}
      dns_lookup_kdc = false
      dns_lookup_realm = false
      dns_uri_lookup = false
      dns_canonicalize_hostname = false
      rdns = false
      qualify_shortname = ""
      udp_preference_limit = 1
      clockskew = 2
      [kdcdefaults]
      kdc_listen = 127.0.0.1:${port}
      kdc_tcp_listen = 127.0.0.1:${port}
      [realms]
      ${realm} = {
        kdc = 127.0.0.1:${port}
        database_name = ${this.path('database')}
        key_stash_file = ${this.path('stash')}
      }\n`
    writeFileSync(this.conf, conf.replaceAll(/^ +/gm, ''))
    this.#run('kdb5_util', 'create', '-s', '-P', 'master')
  }

  /** Each principal gets a keytab. */
  static async start(realm: string, principals: readonly string[]): Promise<Kdc> {
    const kdc = new Kdc(realm, await findFreePort('127.0.0.1'))
    for (const principal of principals) kdc.add(principal)
    await kdc.resume()
    return kdc
  }

  path(name: string): string {
    return join(this.#folder.path, name)
  }

  keytab(principal: string): string {
    return this.path(`${principal.replaceAll('/', '-')}.keytab`)
  }

  add(principal: string, flags = ''): void {
    this.admin(`addprinc -randkey +requires_preauth ${flags} ${principal}`)
    this.admin(`ktadd -k ${this.keytab(principal)} ${principal}`)
  }

  admin(query: string): void {
    this.#run('kadmin.local', '-q', query)
  }

  /** The `sasl.jaas.config` for a keytab. */
  login(principal: string, keytab = this.keytab(principal)): string {
    const options = `keyTab="${keytab}" principal="${principal}@${this.realm}"`
    return `${KRB5_MODULE} required useKeyTab=true storeKey=true doNotPrompt=true ${options};`
  }

  /** Returns the path of a new ticket cache. */
  kinit(principal: string): string {
    const cache = `${this.keytab(principal)}.cache`
    this.#run('kinit', '-k', '-t', this.keytab(principal), '-c', cache, principal)
    return cache
  }

  /** A copy of krb5.conf whose KDC is on another port. */
  confWithPort(port: number): string {
    const path = this.path(`krb5-${port}.conf`)
    writeFileSync(path, readFileSync(this.conf, 'utf8').replaceAll(/:\d+$/gm, `:${port}`))
    return path
  }

  async resume(): Promise<void> {
    const pidFile = this.path(`pid-${performance.now()}`)
    this.#process = new LaunchedProcess(['krb5kdc', '-n', '-P', pidFile], { env: this.env })
    await this.#process.waitUntil('start', () => existsSync(pidFile), {
      intervalMs: 20,
      timeoutMs: 30_000,
    })
  }

  async stop(): Promise<void> {
    await this.#process?.stop('SIGKILL')
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop()
    this.#folder[Symbol.dispose]()
  }

  #run(program: string, ...args: string[]): void {
    execFileSync(program, args, { env: this.env, stdio: 'pipe' })
  }
}
