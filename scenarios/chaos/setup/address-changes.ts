// Finds the flags that lead a service to the brokers, the schema registry and its own servers.
import { attempt } from '../../../src/base/attempt.ts'
import type { Address } from '../../../src/ports/network.ts'
import type { Clues } from '../app/application.ts'
import { splitAddress } from '../external/dependency-address.ts'
import { commandOf, comparisonsOf } from '../scenario-fields.ts'
import type { Scenario } from '../scenario.ts'
import { REAL_TIME, type CommandChange, type Flag } from './command-change.ts'
import type { Variables } from './variables.ts'

/** 9092 and its usual variants, such as 9094 and 29092. */
export const KAFKA_PORT = /^(?:[1-5]?909[1-9]|\d\d092)$/
export const REGISTRY_CLIENT = /schema.?registry|magic byte/i
export const HTTP_WRITE = /^(?:POST|PUT|PATCH|DELETE) \S+/
const BROKER_VARIABLE =
  /\b(?:[A-Z_]*KAFKA[A-Z_]*(?:BROKER|SERVER|UR[IL])|BROKER|BOOTSTRAP_SERVER)S?\b/
/** The variables that the runner sets, and that a Node service may read. */
const BOOTSTRAP_VARIABLES = ['KAFKA_BOOTSTRAP_SERVERS', 'KAFKA_BROKERS', 'BOOTSTRAP_SERVERS']
const BROKERS = /\{(?:bootstrap|broker)\}/
/** A name that `findProxyChange` has made up. */
export const ALIAS = /^SERVER_\d+$|_SERVER$/
const ADDRESS = /(?<![\w.-])([a-z][\w.-]*|[\d.]{7,15}):(\d{4,5})\b/gi
const ADDRESS_LIST = /^[\w.-]+:\d+(?:, ?[\w.-]+:\d+)*$/
const DATABASE_URL = /^(?:postgres|postgresql|mysql|mariadb|redis):\/\//
const DATABASE_HOST = /(?:DB|DATABASE|PG|POSTGRES|MYSQL|REDIS)_?HOST$/
const LOCAL_NAMES = new Set(['', 'localhost', '127.0.0.1', '0.0.0.0', '::1', '[::1]', '::'])
const REGISTRY_PORT = 8081

export interface Surroundings extends Clues {
  readonly scenario: Scenario
  readonly variables: Variables
}

export function isLocalHost(host: string): boolean {
  return LOCAL_NAMES.has(host.toLowerCase())
}

/** `hasConnected` is whether a broker has received a request. */
export function findBrokerChange(
  surroundings: Surroundings,
  hasConnected: boolean,
): CommandChange | null {
  const { scenario, variables, strays, peerPorts, source, output } = surroundings
  const seen = strays.find(({ kind }) => kind === 'broker')
  const unsplit = hasConnected ? null : findUnsplitList(surroundings)
  if (unsplit !== null) return unsplit

  // An address in the source or in a log may be only the default of a variable.
  const isGiven = Object.values(commandOf(scenario)?.env ?? {}).some((each) => BROKERS.test(each))
  const isSettled =
    hasConnected || isGiven || BOOTSTRAP_VARIABLES.some((name) => isInSource(name, source))
  const takesAnyAddress = source !== null && scenario.cluster?.port !== undefined
  if (takesAnyAddress || (seen === undefined && isSettled)) return null

  const holder = Object.entries(variables).find(
    ([name, value = '']) =>
      ADDRESS_LIST.test(value) &&
      (source?.includes(name) ?? true) &&
      (seen ? value.includes(`${seen.host}:${seen.port}`) : BROKER_VARIABLE.test(name)),
  )
  if (holder !== undefined) return setBrokerVariable(...holder)

  const evidence = [...peerPorts.map((port) => `localhost:${port}`), output, source].join(' ')
  const address =
    seen ??
    [...evidence.matchAll(ADDRESS)]
      .map(([, host = '', port]) => ({ host, port: Number(port) }))
      .find(({ port }) => KAFKA_PORT.test(`${port}`))
  if (address !== undefined) return listenAt(address, source !== null)

  const [name] = BROKER_VARIABLE.exec(`${source ?? ''} ${output}`) ?? []
  const isSet = commandOf(scenario)?.env?.[name ?? ''] !== undefined
  return name === undefined || isSet ? null : setBrokerVariable(name)
}

/** kafkajs treats an unsplit list as one address, whose port is then not a number. */
function findUnsplitList({ scenario, source, output }: Surroundings): CommandChange | null {
  const own = Object.entries(commandOf(scenario)?.env ?? {})
  const env = new Map([
    ...BOOTSTRAP_VARIABLES.map((name) => [name, '{bootstrap}'] as const),
    ...own,
  ])
  const lists = [...env].filter(([, value]) => value === '{bootstrap}').map(([name]) => name)

  const used = lists.filter((name) => isInSource(name, source))
  const unsplit = used.filter((name) => !isInSource(name, source, '[^;]{0,200}split'))
  const names = unsplit.length === 0 && /\bNaN\b/.test(output) ? lists : unsplit
  if (names.length === 0) return null

  return {
    reason: 'The application may not split a list of brokers.',
    add: names.map((name) => ['--env', `${name}={broker}`]),
    isAutomatic: true,
  }
}

function isInSource(name: string, source: string | null, followedBy = ''): boolean {
  return new RegExp(`\\b${name.replaceAll(/\W/g, '.')}\\b${followedBy}`).test(source ?? '')
}

/** A service whose variable has one address may not split a list. */
function setBrokerVariable(name: string, value = ''): CommandChange {
  return {
    reason: `The application takes its brokers from ${name}.`,
    add: [['--env', `${name}=${value.includes(',') ? '{bootstrap}' : '{broker}'}`]],
  }
}

function listenAt({ host, port }: Address, isSimulated: boolean): CommandChange {
  const isLocal = isLocalHost(host)
  const demand = isLocal ? 'That port must be free' : `${host} must resolve to this machine`
  const advertised: readonly Flag[] = isLocal ? [] : [['--advertised-host', host]]

  return {
    reason: `The application has the fixed broker address ${host}:${port}.${isSimulated ? '' : ` ${demand}.`}`,
    add: [['--port', `${port}`], ...advertised],
  }
}

export function findRegistryChange(surroundings: Surroundings): CommandChange | null {
  const { scenario, strays, source, output } = surroundings
  const stray = strays.find(({ kind }) => kind === 'registry')
  if (stray === undefined && !REGISTRY_CLIENT.test(`${source ?? ''} ${output}`)) return null

  const reason = 'The application uses a schema registry.'
  const name = Object.entries(surroundings.variables).find(
    ([each, value]) =>
      each !== 'SCHEMA_REGISTRY_URL' && /SCHEMA_?REG/.test(each) && value?.startsWith('http'),
  )?.[0]
  if (name !== undefined) return { reason, add: [['--registry'], ['--env', `${name}={registry}`]] }
  if (stray === undefined && scenario.cluster?.registry) return null

  const isFixed = stray !== undefined || (source ?? output).includes(`:${REGISTRY_PORT}`)
  const port: readonly Flag[] = isFixed
    ? [['--registry-port', `${stray?.port ?? REGISTRY_PORT}`]]
    : []
  return { reason, add: [['--registry'], ...port] }
}

/** A run ends at the first unknown server, so this adds the databases in the service's other variables. */
export function findProxyChange(surroundings: Surroundings): CommandChange | null {
  const { scenario, strays, source } = surroundings
  const stray = strays.find(({ kind }) => kind === 'server')
  if (stray === undefined) return null

  const declared = listServers(surroundings)
  if (declared.some(({ name }) => name.includes('MONGO') && source?.includes(name)))
    return {
      ...REAL_TIME,
      reason: 'The application also uses MongoDB, which needs a run in real time.',
    }

  const own = declared.find((each) => isSameAddress(each, stray))
  const namesOutput = comparisonsOf(scenario).some((each) => 'sink' in each || each.output !== '*')
  if (own === undefined && stray.isWrite === true && isLocalHost(stray.host) && !namesOutput) {
    return {
      reason: `The application sends writes to port ${stray.port}, which --sink-http records.`,
      add: [['--sink-http', `${stray.port}`]],
    }
  }

  const first = own ?? {
    ...stray,
    proxy: `SERVER_${stray.port}=${stray.host}:${stray.port}`,
  }
  const known = Object.values(scenario.dependencies ?? {}).map(splitAddress)
  const others = declared.filter(({ name, isDatabase }) => isDatabase && source?.includes(name))
  // Without a scheme, the simulator cannot tell the protocol of a connection that a fault keeps idle.
  const proxy = stray.scheme ? first.proxy.replace('=', `=${stray.scheme}://`) : first.proxy
  const servers = [{ ...first, proxy }, ...others].filter(
    (each, index, all) => ![...known, ...all.slice(0, index)].some((it) => isSameAddress(it, each)),
  )

  const addresses = servers.map(({ host, port }) => `${host}:${port}`).join(' and ')
  return {
    reason: `The next command needs a running server at ${addresses}, and its writes there are real.`,
    // Runs that share a server must not overlap.
    remove: [['--jobs']],
    add: servers.map(({ proxy }) => ['--proxy', proxy]),
  }
}

/** In real time, a service reaches a proxy only through its variable. */
export function dropUnreadProxies({ scenario, source }: Surroundings): CommandChange {
  const unread = Object.entries(scenario.dependencies ?? {}).filter(
    ([name, address]) =>
      (ADDRESS_LIST.test(address) || ALIAS.test(name)) && !source?.includes(name),
  )
  return { remove: unread.map(([name]) => ['--proxy', name]) }
}

interface DeclaredServer extends Address {
  readonly name: string
  /** The value of `--proxy`. */
  readonly proxy: string
  readonly isDatabase: boolean
}

/** The addresses in one variable, and those in a pair such as `DB_HOST` and `DB_PORT`. */
function listServers({ scenario, variables }: Surroundings): readonly DeclaredServer[] {
  return Object.entries(variables).flatMap(([name, value = '']) => {
    const port = name.endsWith('HOST') ? variables[name.replace(/HOST$/, 'PORT')] : undefined
    const address = attempt(() => splitAddress(port === undefined ? value : `${value}:${port}`))
    if (address === null) return []

    // `--proxy` sets its variable, which must not replace a bare host or the value of an `--env`.
    const isFree = port === undefined && commandOf(scenario)?.env?.[name] === undefined
    const alias = `${name.replace(/_?(?:HOST|URL)$/, '')}_SERVER=${address.host}:${address.port}`
    const isDatabase = DATABASE_URL.test(value) || DATABASE_HOST.test(name)
    return { ...address, name, proxy: isFree ? name : alias, isDatabase }
  })
}

function isSameAddress(a: Address, b: Address): boolean {
  return a.port === b.port && (a.host === b.host || (isLocalHost(a.host) && isLocalHost(b.host)))
}
