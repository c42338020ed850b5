// Plans the servers, network and init scripts of a set of containers, before any process starts.
import { parseRelease } from '../../fixture/internal.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { checkServer } from './check-server.ts'
import { fillVolumes } from '../init/fill-volumes.ts'
import { findScripts, type InitScript } from '../init/find-scripts.ts'
import { withLaunch } from '../init/with-launch.ts'
import { findClusters, hasRole, type KafkaCluster } from './kafka-clusters.ts'
import { moveData } from './log-directories.ts'
import { DOCKER_HOSTS } from '../network/local-hosts.ts'
import { loadProject, type SelectionOptions } from '../compose/project.ts'
import type { ContainerSpec, Project } from '../model/container-spec.ts'
import { withVolumesIn } from '../model/volume-directories.ts'
import { NetworkPlan, type ReachableEndpoint } from '../network/network-plan.ts'
import { LOOPBACK } from '../network/port-forwarder.ts'
import { ServiceErrors } from './service-errors.ts'
import { findServers, type FormClusters, type Server, type Skipped } from './servers.ts'

const DATABASE_HOST =
  /(?:database\.hostname[\\": ]+|(?:jdbc:\w+|mongodb):\/\/(?:[^@\s]{0,200}@)?)([\w.-]+)/g

export interface PlanOptions extends SelectionOptions, ServerOptions {}

export interface ServerOptions {
  /** A private directory that exists until the servers have stopped. */
  readonly scratch: string
  /** Keeps the brokers' data between runs. Default: in `scratch`. */
  readonly dataDir?: string | undefined
  /** The address of ports that Docker would publish on every interface. Default: loopback. */
  readonly host?: string | undefined
  /** The Kafka release of every broker. Default: the release in its image. */
  readonly protocol?: string | undefined
  /** Warns about a restriction that Kafka would ignore too, instead of rejecting it. */
  readonly lenient?: boolean | undefined
  /** For a plan that will not start: skips the checks of the servers' settings. */
  readonly unchecked?: boolean | undefined
  /** Lets the connectors of init scripts name hosts outside the project. */
  readonly trustConnectors?: boolean | undefined
  /** Returns another unused loopback port on each call. Default: probes this machine. */
  readonly findPort?: () => Promise<number>
  /** Set for a container whose neighbours are planned separately, and may start later. */
  readonly joining?: {
    /** The file with the routes to the neighbours. */
    readonly routesFile: string
    /** Has a directory for each named volume. */
    readonly volumeDirectory: string
    readonly formClusters: FormClusters
  }
}

export interface ProjectPlan {
  readonly project: Project
  readonly servers: readonly Server[]
  readonly skipped: readonly Skipped[]
  readonly clusters: readonly KafkaCluster[]
  readonly network: NetworkPlan
  readonly scripts: readonly InitScript[]
  readonly trustsConnectors: boolean
  readonly keepsData: boolean
  readonly dataDir: string | null
  readonly scratch: string
}

/** Throws `ConfigError`. */
export async function planProject(options: PlanOptions): Promise<ProjectPlan> {
  if (options.protocol !== undefined) parseRelease(options.protocol, '--protocol')

  const loaded = loadProject(options)
  const mounted = loaded.services.map((service) => withVolumesIn(options.scratch, service))
  await fillVolumes(mounted)
  const services = await Promise.all(mounted.map(withLaunch))
  return planContainers({ ...loaded, services }, options)
}

/** Throws `ConfigError`, with the errors of all services. */
export async function planContainers(
  project: Project,
  options: ServerOptions,
): Promise<ProjectPlan> {
  const errors = new ServiceErrors()
  const plan = await arrange(project, options, errors).catch((error: unknown) => {
    // This error may only be a consequence of the services that are missing.
    throw error instanceof ConfigError && !errors.isEmpty ? errors.toError(() => false) : error
  })

  // The check of a server with an invalid listener or quorum would report the consequences.
  const checked = plan.servers.filter(({ service }) => !errors.has(service))
  for (const server of options.unchecked === true ? [] : checked) {
    const messages = await checkServer(server, plan.network, options.lenient === true)
    for (const message of messages) errors.add(server.service, message)
  }
  if (errors.isEmpty) return plan

  throw errors.toError((service) => options.joining === undefined && canSkip(service, plan, errors))
}

/** Whether a broker, or any server of a project without brokers, would still run without the service. */
function canSkip(
  service: ContainerSpec,
  { servers, clusters }: ProjectPlan,
  errors: ServiceErrors,
): boolean {
  const isValid = (server: Server): boolean => !errors.has(server.service)
  const isNeededController = clusters.some(
    ({ nodes }) =>
      nodes.some(isValid) &&
      nodes.some((node) => node.service === service && hasRole(node, 'controller')),
  )

  const essential = clusters.length > 0 ? clusters.flatMap(({ brokers }) => brokers) : servers
  return !isNeededController && essential.some(isValid)
}

async function arrange(
  project: Project,
  options: ServerOptions,
  errors: ServiceErrors,
): Promise<ProjectPlan> {
  const { scratch, dataDir, protocol, findPort, joining, host = LOOPBACK } = options
  const { servers, skipped } = findServers(
    project,
    scratch,
    protocol,
    errors,
    joining?.formClusters,
  )
  if (servers.length === 0) {
    const lines = skipped.map(
      ({ service, reason, notes }) => `\n  ${service.name}: ${notes[0]?.text ?? reason}`,
    )
    const files = project.files.join(', ')
    throw new ConfigError(`${files} has no Kafka service to run${lines.join('')}`)
  }

  const clusters = findClusters(servers, joining !== undefined || !errors.isEmpty, errors)
  if (protocol !== undefined && joining === undefined && clusters.length === 0) {
    throw new ConfigError('--protocol applies to brokers, but no selected service is a broker')
  }

  const scripts = findScripts(project.services, servers, skipped, errors)
  for (const each of skipped) checkDatabasePort(each, scripts)

  const network = new NetworkPlan(
    project.services,
    errors,
    host === 'localhost' ? LOOPBACK : host,
    findPort,
    joining?.routesFile,
  )
  await network.add(servers, clusters)
  for (const node of clusters.flatMap(({ nodes }) => nodes))
    moveData(node, dataDir ?? scratch, joining?.volumeDirectory)

  return {
    project,
    servers,
    skipped,
    clusters,
    network,
    scripts,
    trustsConnectors: options.trustConnectors === true,
    keepsData: dataDir !== undefined,
    dataDir: dataDir ?? null,
    scratch,
  }
}

/** A connector reaches a database that runs in Docker only through a published port. */
function checkDatabasePort({ service, notes }: Skipped, scripts: readonly InitScript[]): void {
  if (service.usesHostNetwork || service.ports.some(({ published }) => published !== null)) return

  const hosts = scripts.flatMap(({ text }) => [...text.matchAll(DATABASE_HOST)])
  if (hosts.some(([, host = '']) => service.names.includes(host))) {
    notes.push({
      level: 'warning',
      text: 'a connector uses it, but cannot reach it until its port is published',
    })
  }
}

/** The addresses of one listener of the cluster: preferably one that the file meant for the host. */
export function bootstrapServersOf({ network }: ProjectPlan, { brokers }: KafkaCluster): string {
  const all = brokers.flatMap((broker) => network.endpoints.get(broker) ?? [])
  const rank = ({ protocol, host, isAsWritten }: ReachableEndpoint): number =>
    (isAsWritten && !DOCKER_HOSTS.includes(host) ? 0 : 2) + (protocol === 'PLAINTEXT' ? 0 : 1)
  const [best] = all.toSorted((a, b) => rank(a) - rank(b))
  return all
    .filter(({ name }) => name === best?.name)
    .map(({ host, port }) => `${host}:${port}`)
    .join(',')
}

/** The first cluster, Connect worker and registry, for a program that uses the project. */
export function addressesOf(plan: ProjectPlan): {
  readonly bootstrapServers: string | undefined
  readonly connectUrl: string | undefined
  readonly schemaRegistryUrl: string | undefined
} {
  const urlOf = (kind: Server['kind']): string | undefined =>
    plan.servers
      .filter((server) => server.kind === kind)
      .flatMap((server) => plan.network.endpoints.get(server) ?? [])
      .map(({ protocol, host, port }) => `${protocol}://${host}:${port}`)[0]
  const cluster = plan.clusters.find(({ brokers }) => brokers.length > 0)
  return {
    bootstrapServers: cluster && bootstrapServersOf(plan, cluster),
    connectUrl: urlOf('connect'),
    schemaRegistryUrl: urlOf('registry'),
  }
}
