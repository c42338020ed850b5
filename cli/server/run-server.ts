import { writeFileSync } from 'node:fs'
import { KafketteError, messageOf } from '../../src/base/errors.ts'
import type { ControlServer } from '../../fixture/index.ts'
import type { HttpOptions } from '../../src/base/http-options.ts'
import { lazy, parseServerProperties, type ServerNode } from '../../fixture/internal.ts'
import { initialLoggerLevels, LOG_LEVELS_SETTING } from '../../src/base/log-options.ts'
import { colors } from '../../src/real/colors.ts'
import type { LogFlags } from '../log-flags.ts'
import { printError, printWarning } from '../print-problem.ts'
import { listenForShutdown } from '../shutdown.ts'
import { keepHeapSmall } from '../small-heap.ts'
import { formatIfNew } from './auto-format.ts'
import { loggingFromVariables } from './kafka-variables.ts'
import { loadServerProperties } from './server-properties.ts'

const FAILED = 1
const SLOW_START_MS = 10_000

export interface RunServerOptions extends LogFlags {
  readonly file: string | null
  readonly readyFile: string | null
  readonly metrics: HttpOptions | null
  readonly shouldFormat: boolean
  /** `property=value` entries; the last one wins. */
  readonly overrides: readonly string[]
  readonly isJson: boolean
}

/** Returns an exit code only if startup fails. A signal or a crash exits the process. */
export async function runServer(options: RunServerOptions): Promise<number> {
  const stop = listenForShutdown({ stopsOnStdinEnd: false })
  process.on('uncaughtException', (error) => {
    process.stderr.write(`${error.stack ?? error.message}\n`)
    process.exit(FAILED)
  })
  const startedMs = performance.now()
  let server: ServerNode | null = null
  let metrics: ControlServer | null = null
  try {
    // Listening first keeps a port in use from interrupting a node that has registered.
    if (options.metrics !== null) metrics = await startMetrics(options.metrics, () => server)
    server = await startServer(options)
  } catch (error) {
    await metrics?.close()
    stop.release()
    explain(error)
    return FAILED
  }
  const death = server.died.then((error) => {
    explain(error)
    process.exit(FAILED)
  })
  const slowStart = setTimeout(
    () => printWarning(`not ready yet: ${server.waitReason}`),
    SLOW_START_MS,
  )
  const isUp = await Promise.race([becomesReady(server), stop.requested.then(() => false), death])
  clearTimeout(slowStart)
  if (isUp && options.readyFile !== null) writeReadyFile(options.readyFile)
  const startMs = performance.now() - startedMs
  if (isUp) process.stdout.write(readyText(server, metrics, options.isJson, startMs))
  if (isUp) keepHeapSmall('broker')
  const reason = await Promise.race([stop.requested, death])
  say(options, colors.dim(`stopping (${reason}) ...`))
  await server.stop()
  say(options, 'stopped')
  // Open peer connections would otherwise keep the process alive.
  process.exit(0)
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

async function startServer(options: RunServerOptions): Promise<ServerNode> {
  const [{ EventLogger }, { ServerNode }] = await Promise.all([
    lazy.eventLogger(),
    lazy.serverNode(),
  ])
  const { file, overrides, logFormat = 'text' } = options
  const { env } = process
  const logging = loggingFromVariables(env, options.logLevel, printWarning)
  const configured = {
    ...loadServerProperties({ file, env, overrides }, printWarning),
    ...logging.properties,
  }
  const properties = {
    ...configured,
    [LOG_LEVELS_SETTING]: initialLoggerLevels(logging.logLevel, configured),
  }
  const clusterId = (env['CLUSTER_ID'] ?? '').trim() || null
  if (options.shouldFormat || file === null || clusterId !== null) {
    formatIfNew(parseServerProperties(properties), clusterId)
  }
  const logger = new EventLogger(logging.logLevel, logFormat)
  const server = new ServerNode({
    properties,
    file,
    onEvent: (event) => logger.logNodeEvent(event),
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

function writeReadyFile(path: string): void {
  try {
    writeFileSync(path, '')
  } catch (error) {
    printError(`--ready-file: ${messageOf(error)}`)
  }
}

function readyText(
  server: ServerNode,
  metrics: ControlServer | null,
  isJson: boolean,
  startMs: number,
): string {
  const { nodeId, clusterId, directory, plan } = server
  const roles = [
    ...(plan.roles.isBroker ? ['broker'] : []),
    ...(plan.roles.isController ? ['controller'] : []),
  ]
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

function say({ isJson }: RunServerOptions, line: string): void {
  if (!isJson) process.stdout.write(`${line}\n`)
}

/** Prints one line for an expected error, and a stack trace for a bug. */
function explain(error: unknown): void {
  const isExpected = error instanceof KafketteError
  const text = isExpected || !(error instanceof Error) ? messageOf(error) : (error.stack ?? '')
  printError(text)
}
