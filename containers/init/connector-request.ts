// A worker runs on this machine, but a script's connector must see only the worker's container.
import { mkdirSync, statSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, posix } from 'node:path'
import { unescape } from 'node:querystring'
import { isProviderSetting, referencesIn } from '../../src/base/config-references.ts'
import { ConfigError, messageOf } from '../../src/base/errors.ts'
import { isObject } from '../../src/base/is-object.ts'
import { LOCAL_SOURCES, resolveSettings } from '../../src/real/config-providers.ts'
import { readLimitedText } from '../../src/real/input-file.ts'
import type { ProjectPlan } from '../servers/plan.ts'
import type { Server } from '../servers/servers.ts'
import { ADDRESS_SETTING, checkAddresses } from './connector-addresses.ts'

const DRIVER_PATH = String.raw`ssl(cert|key|rootcert)|serverSslCert|tns_admin|tls\w+File`
const PATH_SETTING = new RegExp(
  String.raw`(^|\.)(file|(schema|file)\.filename|ssl\.(key|trust)store(\.location)?|${DRIVER_PATH})$`,
  'i',
)
const URL_PARAMETER = /(?<=[?&])([^=&?]+)=([^&]+)/g
const PROVIDER_PATH = /(?<=\$\{[^:}]*:)([^:}]+)(?=:([^}]*)\})/g
const SQLITE_URL = /^\s*jdbc:sqlite:(?:file:)?([^:?][^?]*)(.*)$/is
/** These settings change the meaning of the paths and addresses. */
const CONTEXT_SETTING = /^(connector\.class|database\.port|aws\.access\.key\.id)$/
const CONSENT = 'To post the connector anyway, add --trust-connectors'

export class ConnectorRequests {
  readonly #plan: ProjectPlan
  readonly #worker: Server
  readonly #warn: (message: string) => void

  constructor(plan: ProjectPlan, worker: Server, warn: (message: string) => void) {
    this.#plan = plan
    this.#worker = worker
    this.#warn = warn
  }

  /**
   * Replaces the paths in the body of a request to Connect. Throws `ConfigError` if the connector
   * might reach a host or a file outside the project, unless the user trusts it.
   */
  translate(method: string, body: Buffer): Buffer {
    const request = parseRequest(body)
    const config = isObject(request) && isObject(request['config']) ? request['config'] : request
    if (!isObject(config)) return body

    const before = JSON.stringify(request)
    // A request that names no class may change a sink.
    const isSource = /^[\w.]*Source\w*$/i.test(String(config['connector.class']).trim())
    const values: Record<string, string> = {}
    for (const [name, given] of Object.entries(config)) {
      if (typeof given !== 'string') continue

      const referenced = given.replaceAll(PROVIDER_PATH, (_, path: string, key: string) =>
        this.#providerPath(path, key),
      )
      const resolved = this.#resolve(name, referenced)
      const value = this.#withHostPaths(name, resolved, isSource)
      values[name] = value
      // The reference stays if it can, because its value may be a secret.
      Object.assign(config, { [name]: value === resolved ? referenced : value })
    }

    if (!this.#plan.trustsConnectors) this.#check(method, config, values)

    const after = JSON.stringify(request)
    return after === before ? body : Buffer.from(after)
  }

  #check(method: string, config: object, values: Readonly<Record<string, string>>): void {
    try {
      if (method === 'PATCH') checkPatch(config)
      checkAddresses(this.#plan, this.#worker, values)
      checkDatagenSchema(values)
    } catch (error) {
      throw new ConfigError(`${messageOf(error)}. ${CONSENT}`)
    }
  }

  /** Applies the worker's config providers to a setting that selects a file or a host. */
  #resolve(name: string, value: string): string {
    const isRelevant = [PATH_SETTING, ADDRESS_SETTING, CONTEXT_SETTING, /^schema\.string$/].some(
      (each) => each.test(name),
    )
    if (!isRelevant || referencesIn(value).length === 0) return value

    const { properties, environment: env } = this.#worker
    const providers = Object.fromEntries(
      Object.entries(properties).filter(([each]) => isProviderSetting(each)),
    )
    const resolved =
      resolveSettings({ ...providers, [name]: value }, { ...LOCAL_SOURCES, env }).properties[
        name
      ] ?? value
    if (referencesIn(resolved).length === 0 || this.#plan.trustsConnectors) return resolved

    throw new ConfigError(
      `the worker's built-in config providers have no value for ${name}. ${CONSENT}`,
    )
  }

  #withHostPaths(name: string, value: string, isSource: boolean): string {
    const [, database, query = ''] = SQLITE_URL.exec(value) ?? []
    if (database !== undefined) return `jdbc:sqlite:${this.#locate(database, !isSource)}${query}`
    if (PATH_SETTING.test(name) && value.trim() !== '')
      return this.#locate(
        value,
        name === 'file' ? !isSource : /(\.file|file\.filename)$/.test(name),
      )
    if (!/^\s*(jdbc:|mongodb)/.test(value)) return value

    return value.replaceAll(URL_PARAMETER, (pair, key: string, path: string) =>
      PATH_SETTING.test(unescape(key))
        ? `${key}=${encodeURIComponent(this.#locate(unescape(path), false))}`
        : pair,
    )
  }

  /** A private directory replaces the container's own file system. */
  #locate(given: string, isWritten: boolean): string {
    const path = this.#containerPath(given)
    if (!isWritten) return this.#mountedPath(path) ?? this.#privatePath('files', path)

    const own = this.#privatePath('files', path)
    this.#warn(`the connector's file ${given} is the temporary file ${own}`)
    return own
  }

  /** A provider never reads a file that a connector can write, so a checked value cannot change. */
  #providerPath(given: string, key: string): string {
    const path = this.#containerPath(given)
    // The directory provider reads the file `key`, which may be a mount of its own or a link.
    const file = key.includes('/') ? null : this.#mountedPath(this.#containerPath(`${path}/${key}`))
    if (file === null) return this.#mountedPath(path) ?? this.#privatePath('mounts', path)
    if (basename(file) === key) return dirname(file)

    const copy = this.#privatePath('mounts', posix.join(path, key.replaceAll('\\', '/')))
    writeFileSync(copy, readLimitedText(file), { mode: 0o600 })
    return dirname(copy)
  }

  #containerPath(given: string): string {
    // On Windows, a backslash would lead out of the directory.
    const path = this.#worker.service.files.realPath(given.trim().replaceAll('\\', '/'))
    if (path === null || path.includes('${'))
      throw new ConfigError(`cannot resolve the path ${given}`)
    return path
  }

  /** Returns null unless a regular file is mounted at the path. */
  #mountedPath(path: string): string | null {
    const { path: source, content } = this.#worker.service.files.find(path) ?? {}
    if (content === undefined)
      return source !== undefined && statSync(source).isFile() ? source : null

    const copy = this.#privatePath('mounts', path)
    writeFileSync(copy, content, { mode: 0o600 })
    return copy
  }

  #privatePath(kind: 'files' | 'mounts', path: string): string {
    const own = join(
      this.#plan.scratch,
      `${kind}-${encodeURIComponent(this.#worker.service.name)}`,
      path,
    )
    mkdirSync(dirname(own), { recursive: true })
    return own
  }
}

/** A PATCH request omits the settings that it keeps, so they cannot be checked. */
function checkPatch(config: object): void {
  const name = Object.keys(config).find(
    (each) => CONTEXT_SETTING.test(each) || ADDRESS_SETTING.test(each),
  )
  if (name !== undefined) throw new ConfigError(`a PATCH request cannot change ${name}`)
}

/** A schema's `options` can name a file. */
function checkDatagenSchema({
  'schema.string': text = '',
  'schema.filename': path,
}: Readonly<Record<string, string>>): void {
  const schemas = `${text}${path ? readLimitedText(path, 'schema.filename') : ''}`.replaceAll(
    /\\u([\da-f]{4})/gi,
    (_, code: string) => String.fromCharCode(parseInt(code, 16)),
  )
  if (/"file"\s*[:/]/.test(schemas) && schemas.includes('"encoding"'))
    throw new ConfigError('its schema reads a file of this machine')
}

/** Numbers become their text, as in a connector's config, so that a long keeps all of its digits. */
function parseRequest(body: Buffer): unknown {
  try {
    return JSON.parse(body.toString().trim(), (_, value: unknown, context?: { source: string }) =>
      typeof value === 'number' ? context?.source : value,
    )
  } catch {
    return null
  }
}
