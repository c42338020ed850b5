// Checks that a script's connector names only the project's services.
import { unescape } from 'node:querystring'
import { ConfigError } from '../../src/base/errors.ts'
import { DOCKER_HOSTS, isLocalHost } from '../network/local-hosts.ts'
import type { ContainerSpec } from '../model/container-spec.ts'
import type { ProjectPlan } from '../servers/plan.ts'
import { findRoute } from '../network/routes.ts'
import type { Server } from '../servers/servers.ts'
import type { ProgramAddress } from '../model/program.ts'
import { findTarget } from './targets.ts'

export const ADDRESS_SETTING =
  /(^|\.)(ur[il]s?|hosts?|hostname|servers|endpoint|connection\.string|url\.name)$/

const SCHEME = /^(jdbc:oracle:thin:[^@]*@(\/\/)?|(?!file:)[\w:]+:\/\/)/i
const AUTHORITY = /^(?:[^@/\\?#]*@)?([\w.-]+)(?::(\d+))?(?:[/?].*|:\w+)?$/s
/** These parameters of MongoDB's driver make it contact another host. */
const OTHER_HOST = /proxyHost|MONGODB-(AWS|OIDC)/i

/** `config` has resolved values. Throws `ConfigError`. */
export function checkAddresses(
  plan: ProjectPlan,
  { service, environment }: Server,
  config: Readonly<Record<string, string>>,
): void {
  for (const name of settingsWithUnsafeDefaults(config['connector.class'] ?? '', environment)) {
    if (!config[name]?.trim())
      throw new ConfigError(`the default of ${name} is outside the project`)
  }

  for (const [name, value] of Object.entries(config)) {
    if (!ADDRESS_SETTING.test(name) || /^\s*(jdbc:sqlite:|mock:\/\/[^,]*$)/.test(value)) continue

    const defaultPort = name === 'database.hostname' ? config['database.port'] : undefined
    for (const entry of entriesOf(name, value.trim())) {
      const [, host, port = defaultPort] = AUTHORITY.exec(entry.replace(SCHEME, '')) ?? []
      if (
        host === undefined ||
        !isInProject(plan, service, { host: host.toLowerCase(), port: Number(port) })
      )
        throw new ConfigError(`${name} does not name a service of the project`)
    }
    if (OTHER_HOST.test(unescape(value)))
      throw new ConfigError(`${name} needs a host outside the project`)
  }
}

/** The defaults are Amazon, the user's AWS profile and this machine. */
function settingsWithUnsafeDefaults(
  className: string,
  environment: Server['environment'],
): string[] {
  if (/Mongo(Source|Sink)/i.test(className)) return ['connection.uri']
  if (!/S3/i.test(className)) return []

  const hasKeys =
    environment['AWS_ACCESS_KEY_ID'] &&
    environment['AWS_SECRET_ACCESS_KEY'] &&
    !environment['AWS_PROFILE']
  return hasKeys ? ['store.url'] : ['store.url', 'aws.access.key.id']
}

function entriesOf(name: string, value: string): string[] {
  // The parameters of a database URL may have commas, and `mongodb.hosts` may name a replica set.
  const list = /^(jdbc|mongodb):/.test(value) ? value.replace(/\?[^@]*$/, '') : value
  const entries = list
    .split(',')
    .map((entry) => entry.trim())
    .filter(Boolean)
  return name === 'mongodb.hosts' ? entries.map((entry) => entry.replace(/^[\w-]+\//, '')) : entries
}

function isInProject(plan: ProjectPlan, worker: ContainerSpec, address: ProgramAddress): boolean {
  const { host } = address
  const { kind } = findTarget(plan, worker, address)
  const isRouted = findRoute(plan.network.routesOf({ service: worker }), address) !== null
  if (kind === 'listener') return isRouted
  if (DOCKER_HOSTS.includes(host) || isLocalHost(host)) return kind === 'skipped'
  if (Object.keys(worker.extraHosts).some((name) => name.toLowerCase() === host)) return false

  // Without a route, an alias such as `example.com` would lead to the real host.
  return kind !== 'external' && (isRouted || /^[a-z][\w-]*$/.test(host))
}
