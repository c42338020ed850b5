import { hostname } from 'node:os'
import { nodeLines } from '../../containers/images/startup-lines.ts'
import { ConfigError, KafketteError, messageOf } from '../../src/base/errors.ts'
import type { ControlServer } from '../../fixture/index.ts'
import type { HttpOptions } from '../../src/base/http-options.ts'
import { lazy, type ServerNode } from '../../fixture/internal.ts'
import type { RegistryServer } from '../../platform/registry/rest/registry-server.ts'
import { colors } from '../../src/real/colors.ts'
import type { LogFlags } from '../log-flags.ts'
import { prepareReadyFile } from '../own-service.ts'
import { printError, printWarning } from '../print-problem.ts'
import { listenForShutdown, type StopRequest } from '../shutdown.ts'
import { keepHeapSmall } from '../small-heap.ts'
import { loggingFromVariables } from './kafka-variables.ts'
import { RunningServer } from './running-servers.ts'
import { loadServerSettings, type ServerSettings } from './server-properties.ts'
import { startNode } from './start-node.ts'

const FAILED = 1
/** How long an initial topic waits for the other brokers of a KRaft cluster. */
const BROKERS_TIMEOUT_MS = 30_000

export interface RunServerOptions extends LogFlags {
  readonly file: string | null
  readonly readyFile: string | null
  readonly metrics: HttpOptions | null
  readonly shouldFormat: boolean
  /** `property=value` entries; the last one wins. */
  readonly overrides: readonly string[]
  readonly isJson: boolean
  /** The container's command, if the process runs in the image. */
  readonly container: readonly string[] | null
}

/** Returns an exit code only if startup fails. A signal or a crash exits the process. */
export async function runServer(options: RunServerOptions): Promise<number> {
  const stop = listenForShutdown({ stopsOnStdinEnd: false })
  process.on('uncaughtException', (error) => {
    process.stderr.write(`${error.stack ?? error.message}\n`)
    process.exit(FAILED)
  })
  const createReadyFile = prepareReadyFile(options.readyFile)
  const startedMs = performance.now()
  let server: ServerNode | null = null
  let metrics: ControlServer | null = null
  let settings: ServerSettings
  try {
    // Listening first keeps a port in use from interrupting a node that has registered.
    if (options.metrics !== null) metrics = await startMetrics(options.metrics, () => server)
    settings = await loadServerSettings({ ...options, env: process.env }, printWarning)
    server = await startServer(options, settings)
  } catch (error) {
    await metrics?.close()
    stop.release()
    explain(error)
    return FAILED
  }
  // A container is stopped from outside, and may have no writable home directory.
  if (options.container === null) register(server, stop)
  const death = server.died.then((error) => {
    explain(error)
    process.exit(FAILED)
  })
  const stopped = stop.requested.then(() => null)
  const isUp = await Promise.race([becomesReady(server), stopped, death])
  const extras = isUp
    ? await Promise.race([startExtras(server, settings, options), stopped, death])
    : null
  if (extras !== null) {
    createReadyFile()
    const startMs = performance.now() - startedMs
    process.stdout.write(readyText(server, metrics, options.isJson, startMs))
    for (const url of extras.registry?.urls ?? []) say(options, `  schema registry at ${url}`)
    if (!options.isJson) printStartupLines(server, settings)
    keepHeapSmall('broker')
  }
  const reason = await Promise.race([stop.requested, death])
  say(options, colors.dim(`stopping (${reason}) ...`))
  await extras?.registry?.stop()
  await server.stop()
  say(options, 'stopped')
  // Open peer connections would otherwise keep the process alive.
  process.exit(0)
}

function register(server: ServerNode, stop: StopRequest): void {
  try {
    const node = { nodeId: server.nodeId, roles: rolesOf(server) }
    RunningServer.register(node, () => stop.request('server-stop'))
  } catch (error) {
    printWarning(
      `server-stop will not find this node: ${messageOf(error)}; set XDG_CACHE_HOME to a writable directory`,
    )
  }
}

function rolesOf({ plan: { roles } }: ServerNode): readonly string[] {
  return [...(roles.isBroker ? ['broker'] : []), ...(roles.isController ? ['controller'] : [])]
}

/** Returns false if startup fails. The error is reported through `server.died`. */
async function becomesReady(server: ServerNode): Promise<boolean> {
  try {
    await server.ready
    return true
  } catch {
    return false
  }
}

/** Creates the initial topics, and starts the registry that Redpanda has built in. */
async function startExtras(
  server: ServerNode,
  { topics, registry: properties, origin }: ServerSettings,
  flags: LogFlags,
): Promise<{ readonly registry: RegistryServer | null }> {
  const deadlineMs = performance.now() + (origin === null ? BROKERS_TIMEOUT_MS : 0)
  for (const [name, topic] of server.plan.roles.isBroker ? Object.entries(topics) : []) {
    // As in the images, the broker keeps running without a topic that it cannot create.
    await server
      .createTopics({ [name]: topic }, deadlineMs - performance.now())
      .catch((error: unknown) => {
        if (!(error instanceof ConfigError)) throw error
        printWarning(error.message)
      })
  }
  if (properties === null) return { registry: null }
  try {
    const { createRegistry } = await import('../registry/run-registry.ts')
    const registry = createRegistry(properties, { ...flags, logLevel: flags.logLevel ?? 'warn' })
    await registry.start()
    return { registry }
  } catch (error) {
    explain(error)
    await server.stop()
    return process.exit(FAILED)
  }
}

async function startServer(
  options: RunServerOptions,
  settings: ServerSettings,
): Promise<ServerNode> {
  const { file, logFormat, shouldFormat } = options
  const { clusterId } = settings
  const { properties, logLevel } = loggingFromVariables(process.env, options.logLevel, printWarning)
  const server = await startNode({
    properties: { ...settings.properties, ...properties },
    file,
    format: shouldFormat || file === null || clusterId !== null ? settings : null,
    logLevel,
    logFormat,
  })
  if (clusterId !== null && clusterId !== server.clusterId) {
    printWarning(`CLUSTER_ID is ignored: the data belongs to cluster ${server.clusterId}`)
  }
  return server
}

async function startMetrics(
  http: HttpOptions,
  server: () => ServerNode | null,
): Promise<ControlServer> {
  const { serveMetrics } = await lazy.metricsServer()
  const { addServerSeries } = await lazy.serverSeries()
  return serveMetrics(http, (scrape) => {
    const node = server()?.metrics() ?? null
    if (node !== null) addServerSeries(scrape, node)
  })
}

function readyText(
  server: ServerNode,
  metrics: ControlServer | null,
  isJson: boolean,
  startMs: number,
): string {
  const { nodeId, clusterId, directory, plan } = server
  const roles = rolesOf(server)
  const advertised = [...plan.advertised].map(([name, { host, port }]) => ({ name, host, port }))
  const bootstrap = advertised.map(({ host, port }) => `${host}:${port}`)
  if (isJson) {
    const { brokers, controllers } = plan
    return `${JSON.stringify({
      nodeId,
      clusterId,
      roles,
      pid: process.pid,
      bootstrapServers: bootstrap[0] ?? '',
      listeners: [...brokers, ...controllers],
      advertisedListeners: advertised,
      logDir: directory,
      ...(metrics !== null && { metricsUrl: metrics.url }),
    })}\n`
  }
  const rows = [...plan.brokers, ...plan.controllers].map(
    ({ name, host, port }) => `  ${name}://${host}:${port}`,
  )
  return [
    `${colors.green('ready')}  node ${nodeId} (${roles.join(', ')}) of cluster ${clusterId} in ${Math.round(startMs)} ms`,
    ...rows,
    ...(metrics === null ? [] : [`  metrics at ${metrics.url}`]),
    `  data in ${directory}`,
    '',
  ].join('\n')
}

function printStartupLines(server: ServerNode, settings: ServerSettings): void {
  const { properties, origin, registry, release } = settings
  const listeners = [...server.plan.brokers, ...server.plan.controllers]
  const actual = {
    'node.id': String(server.nodeId),
    'process.roles': rolesOf(server).join(),
    listeners: listeners.map(({ name, host, port }) => `${name}://${host}:${port}`).join(),
  }

  const node = {
    image: null,
    hostname: hostname(),
    release: release.name,
    origin,
    hasRegistry: registry !== null,
  }
  for (const { stream, text } of nodeLines({ ...node, properties: { ...properties, ...actual } }))
    process[stream].write(text)
}

function say({ isJson }: RunServerOptions, line: string): void {
  if (!isJson) process.stdout.write(`${line}\n`)
}

/** Prints one line for an expected error, and a stack trace for a bug. */
function explain(error: unknown): void {
  const isExpected = error instanceof KafketteError
  const text = isExpected || !(error instanceof Error) ? messageOf(error) : (error.stack ?? '')
  printError(text)
}
