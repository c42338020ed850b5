// Reads a MongoDB connection string as the Java driver does, without loading a driver.
import { ConfigError } from '../../src/base/errors.ts'

const URI = /^(mongodb(?:\+srv)?):\/\/(?:([^/?]*)@)?([^/?@]*)(?:\/([^?]*))?(?:\?(.*))?$/s
const HOST = /^(?:\[[^\]]+\]|[^:\s]+)(?::(\d{1,5}))?$/

/** The options that mean the same to both drivers. */
const SHARED_OPTIONS = new Set(
  `appname authmechanism authsource connecttimeoutms directconnection heartbeatfrequencyms journal
  loadbalanced localthresholdms maxconnecting maxidletimems maxpoolsize maxstalenessseconds
  minpoolsize readconcernlevel readpreference readpreferencetags replicaset retryreads retrywrites
  serverselectiontimeoutms sockettimeoutms srvmaxhosts srvservicename tls tlsallowinvalidhostnames w
  waitqueuetimeoutms wtimeoutms`.split(/\s+/),
)
/** In Java, `tlsInsecure` skips only the host name check. */
const ALIASES = new Map([
  ['ssl', 'tls'],
  ['tlsinsecure', 'tlsallowinvalidhostnames'],
  ['sslinvalidhostnameallowed', 'tlsallowinvalidhostnames'],
])
/** Options of the Java driver that change nothing for a connector's data. */
const TUNING_OPTIONS = new Set([
  'compressors',
  'maxlifetimems',
  'uuidrepresentation',
  'zlibcompressionlevel',
])
const MECHANISMS = ['SCRAM-SHA-1', 'SCRAM-SHA-256', 'MONGODB-X509', 'PLAIN']

export interface MongoUri {
  readonly scheme: string
  /** The hosts are sorted, as in Java's driver. */
  readonly hosts: readonly string[]
  /** The equivalent connection string for Node's driver. It contains the password. */
  readonly driverUri: string
  readonly usesTls: boolean
  /** The names of the options that have no effect. */
  readonly ignoredOptions: readonly string[]
}

/** Throws `ConfigError`, whose message contains no part of the credentials. */
export function parseMongoUri(text: string): MongoUri {
  if (!/^mongodb(?:\+srv)?:\/\//.test(text))
    throw invalid('it must start with mongodb:// or mongodb+srv://')
  const [, scheme, login, hostList = '', path = '', query = ''] = URI.exec(text) ?? []
  const hosts = hostList.split(',').toSorted()
  if (scheme === undefined || path.includes('@') || /@|:.*:|%(?![\da-f]{2})/i.test(login ?? ''))
    throw invalid('the characters @, :, / and % in a user name or password must be URL-encoded')
  if (!hosts.every(isHost)) throw invalid('expected a list of host or host:port, with valid ports')
  const isSrv = scheme === 'mongodb+srv'
  if (isSrv && /[,:]/.test(hostList)) throw invalid('mongodb+srv takes one host name and no port')
  const { options, ignoredOptions } = readOptions(query)
  // Given one host and no replica set name, Java does not discover the other members.
  const discovers = ['replicaset', 'directconnection', 'loadbalanced'].some((name) =>
    options.has(name),
  )
  if (!isSrv && hosts.length === 1 && !discovers) options.set('directconnection', 'true')
  const credentials = login === undefined ? '' : `${login}@`
  const driverUri = `${scheme}://${credentials}${hostList}/${path}?${options.toString()}`
  const usesTls = (options.get('tls') ?? String(isSrv)) === 'true'
  return { scheme, hosts, driverUri, usesTls, ignoredOptions }
}

function readOptions(query: string): { options: URLSearchParams; ignoredOptions: string[] } {
  const options = new URLSearchParams()
  const ignoredOptions: string[] = []
  if (query.split(/[&;]/).some((option) => option !== '' && !option.includes('=')))
    throw invalid('each option must have the form name=value')
  for (const [given, value] of new URLSearchParams(query.replaceAll(';', '&'))) {
    const name = ALIASES.get(given.toLowerCase()) ?? given.toLowerCase()
    if (name === 'readpreferencetags') options.append(name, value)
    else if (name === 'tls') options.set(name, String(/^(?:true|yes|1)$/i.test(value)))
    else if (SHARED_OPTIONS.has(name) && value !== '') options.set(name, value)
    else if (!TUNING_OPTIONS.has(name)) ignoredOptions.push(given)
  }
  const mechanism = options.get('authmechanism')
  if (mechanism !== null && !MECHANISMS.includes(mechanism))
    throw new ConfigError(`This authMechanism is not supported. Use ${MECHANISMS.join(', ')}`, {
      kind: 'unsupported',
    })
  return { options, ignoredOptions }
}

function isHost(text: string): boolean {
  const match = HOST.exec(text)
  const port = Number(match?.[1] ?? 1)
  return match !== null && port >= 1 && port <= 65_535
}

function invalid(reason: string): ConfigError {
  return new ConfigError(`The connection string is invalid: ${reason}`)
}
