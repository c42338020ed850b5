// Plans and starts the server that a container's command has launched.
import { join } from 'node:path'
import { ConfigError, ConnectionError } from '../../src/base/errors.ts'
import { ensureDirectory } from '../../src/real/data-directory.ts'
import { poll } from '../../src/real/until.ts'
import { formClusters, isMember, withBrokersOf } from '../images/clusters.ts'
import type { ImageService as Translation } from '../images/index.ts'
import { reachableText } from '../init/reachable-text.ts'
import { commandLineOf, type ContainerSpec } from '../model/container-spec.ts'
import { hasRole } from '../servers/kafka-clusters.ts'
import { planContainers, type ProjectPlan } from '../servers/plan.ts'
import { RunningProject } from '../servers/running-project.ts'
import type { FormClusters } from '../servers/servers.ts'
import type { Container } from './container.ts'
import type { EngineContext } from './engine-context.ts'

/** Kafka's default for zookeeper.connection.timeout.ms. */
const ZOOKEEPER_TIMEOUT_MS = 18_000
/** A node may wait for controllers that a test starts much later, and libraries have their own limits. */
const START_TIMEOUT_MS = 3_600_000

/** The data of a container's servers, and the files that they read. */
export function directoryOf({ id }: Container, { options }: EngineContext): string {
  return join(options.scratch, id)
}

/**
 * Attaches the servers to the container, and resolves when they are ready. `spec` has the variables and
 * files that the launcher saw. Throws `KafketteError`.
 */
export async function launchServers(
  container: Container,
  context: EngineContext,
  spec: ContainerSpec,
  form: FormClusters = (translations) => joinCluster(container, context, translations),
): Promise<RunningProject> {
  const { signal, log } = container
  const plan = await planLaunch(container, context, spec, form).catch((error: unknown) => {
    throw error instanceof ConfigError ? withStoreAdvice(error, container, spec) : error
  })
  signal.throwIfAborted()

  for (const { notes } of plan.servers) log.writeNotes(notes)
  for (const { level, text } of plan.servers.flatMap(({ notes }) => notes)) {
    if (level === 'warning') context.tell(container, `warning: ${text}`)
  }
  for (const { release } of plan.servers.flatMap(({ broker }) => broker ?? [])) {
    if (container.zookeeper?.hasBrokers !== true)
      context.tell(container, `running as Kafka ${release.name}, because ${release.reason}`)
  }
  for (const cluster of plan.clusters) cluster.users.push(...container.users)

  // Redpanda's registry creates its topic at the first request, and a test may list the topics.
  const lazyServers =
    plan.clusters.length > 0 ? plan.servers.filter(({ kind }) => kind === 'registry') : []
  const servers = plan.servers.filter((server) => !lazyServers.includes(server))

  const project = new RunningProject(
    { ...plan, servers },
    {
      ...context.options,
      timeoutMs: START_TIMEOUT_MS,
      recording: 'diagnosis',
      password: context.password,
      // The container has opened the published ports itself.
      isPrivate: !spec.usesHostNetwork,
      signal,
      onClient: () => context.logWait.noteClient(),
      log: (_, line) => log.write('stdout', `${line}\n`),
    },
  )
  container.attach(project, lazyServers)
  context.network.publishRoutes()

  // A Connect worker may use such a registry, and its connections cannot start one.
  if (servers.some(({ kind }) => kind === 'connect'))
    await startLazyServers(context.network.neighboursOf(container))

  await project.start()
  context.addClusters(project.brokerClusters)
  return project
}

async function startLazyServers(containers: readonly Container[]): Promise<void> {
  for (const container of containers.slice(1)) {
    if (container.lazyServers.length > 0) await container.lifecycle.leaves('starting')
    for (const server of container.lazyServers) await container.project?.restart(server)
  }
}

/** The shell continues without these programs, because the server may not need their files. */
function withStoreAdvice(error: ConfigError, container: Container, spec: ContainerSpec): Error {
  const script = reachableText(spec, commandLineOf(container.spec.startup)).shell
  const programs = new Set(script.match(/\b(keytool|openssl)(?=\s)/g))
  if (programs.size === 0) return error

  return new ConfigError(
    `${error.message}. The command uses ${[...programs].join(' and ')}, which Kafkette cannot run; create the key stores before the container starts, and copy or mount them`,
  )
}

/** A broker waits for its ZooKeeper, as Kafka does. */
async function planLaunch(
  container: Container,
  context: EngineContext,
  spec: ContainerSpec,
  form: FormClusters,
): Promise<ProjectPlan> {
  const scratch = directoryOf(container, context)
  const joining = {
    routesFile: context.network.routesFileOf(container),
    volumeDirectory: context.volumes.directory,
    formClusters: form,
  }
  const project = { name: spec.name, files: ['The container'], services: [spec] }
  const plan = (): Promise<ProjectPlan> =>
    planContainers(project, { ...context.options, scratch, joining })
  ensureDirectory(scratch)

  const planned = await poll(
    { timeoutMs: ZOOKEEPER_TIMEOUT_MS, everyMs: 100, signal: container.signal },
    () =>
      plan().catch((error: unknown) => {
        if (error instanceof ConnectionError) return null
        throw error
      }),
  )
  return planned ?? plan()
}

/** Throws `ConnectionError` if a broker's ZooKeeper is not running. */
function joinCluster(
  container: Container,
  context: EngineContext,
  translations: readonly Translation[],
): readonly Translation[] {
  const member = translations.find(isMember)
  const { style, addresses = [] } = member?.membership ?? {}
  const owners = addresses.toSorted().map((address) => ({
    address,
    owner: context.network.find(container, address.replace(/[:/].*/, '')),
  }))
  const other = owners.find(({ owner }) => owner !== container)
  if (member === undefined) return translations.map((each) => findBrokers(container, context, each))
  if (other === undefined) return formClusters(translations)

  if (style === 'redpanda') {
    throw new ConfigError(
      `Redpanda nodes in separate containers cannot form a cluster, and ${other.address} is another node`,
    )
  }
  const { owner, address } = other
  if (owner?.isRunning !== true || owner.zookeeper === null) {
    throw new ConnectionError(
      `No ZooKeeper container on the broker's networks is running at ${address}`,
    )
  }
  if (owner.servers.some((server) => hasRole(server, 'broker'))) {
    throw new ConfigError(
      `The ZooKeeper at ${address} runs beside a broker; several brokers need a ZooKeeper container`,
    )
  }

  if (owners.length > 1)
    context.tell(container, `warning: the cluster depends only on the ZooKeeper at ${address}`)
  return [owner.zookeeper.join(container.id, member, address.replace(/^[^/]*/, ''))]
}

/** Throws `ConnectionError` for a registry whose ZooKeeper has no broker yet. */
function findBrokers(
  container: Container,
  context: EngineContext,
  service: Translation,
): Translation {
  const neighbours = context.network.neighboursOf(container)
  const members = neighbours.flatMap(({ zookeeper }) => zookeeper?.members ?? [])
  const url =
    service.kind === 'registry' ? service.properties['kafkastore.connection.url'] : undefined
  if (url !== undefined && members.length === 0)
    throw new ConnectionError(`No broker has joined the ZooKeeper at ${url}`)

  return withBrokersOf(members, service)
}
