import { CONTAINER_PORT, HOST } from '../../fixture/internal.ts'
import {
  startCluster,
  type ClockKind,
  type Cluster,
  type ControlServer,
  type Isolation,
  type StartClusterOptions,
} from '../../fixture/index.ts'
import type { HttpOptions } from '../../src/base/http-options.ts'
import { ConfigError } from '../../src/base/errors.ts'
import type { LogFlags } from '../log-flags.ts'
import { printWarning } from '../print-problem.ts'
import {
  readSettings,
  readToken,
  readUsers,
  type SettingFlags,
  type TokenFlags,
} from '../secret-input.ts'
import { loggingFromVariables } from '../server/kafka-variables.ts'
import { readStartVariables } from './start-variables.ts'
import type { ClusterFlags } from './cluster-flags.ts'
import {
  ALL_INTERFACES,
  httpAccess,
  serverOptions,
  sharedClusterOptions,
} from './cluster-options.ts'

export interface StartFlags extends LogFlags, SettingFlags, TokenFlags, ClusterFlags {
  readonly brokers: number
  readonly containerHost?: string
  readonly containerPort?: number
  readonly allowedHost?: readonly string[]
  readonly connect?: number
  readonly connectPort?: number
  readonly controlPort?: number
  readonly dashboard?: boolean
  readonly dashboardPort?: number
  readonly metricsPort?: number
  readonly dataDir?: string
  readonly isolation: Isolation
  readonly clock?: ClockKind
  readonly json?: boolean
}

export interface Started {
  readonly cluster: Cluster
  readonly control: ControlServer | null
  /** The token of the control API, the dashboard and the metrics. */
  readonly token: string | undefined
  /** The bind address of the brokers' main listener. */
  readonly bindHost: string
  /** The bind address of the HTTP servers whose port the user chose. */
  readonly httpHost: string
  /** The bootstrap servers of the container listener. */
  readonly containerServers: string | null
  /** The names of the broker settings that came from `KAFKA_*` variables. */
  readonly fromVariables: readonly string[]
}

/** Kafka defaults that the test fixture turns off, but that other clients expect. */
const KAFKA_DEFAULTS = { 'auto.create.topics.enable': 'true' }

/** Starts the cluster and the control API that the flags and the environment describe. */
export async function launch(
  given: StartFlags,
  hasCommand: boolean,
  signal: AbortSignal,
): Promise<Started> {
  const flags = { ...given, user: readUsers(given), set: readSettings(given) }
  const token = tokenOf(flags)
  const { properties, clusterId } = readStartVariables(process.env, hasCommand, printWarning, flags)
  if (token !== undefined && connectOptions(flags) !== undefined) {
    printWarning('The token does not protect the Connect REST API')
  }
  const hasUsers = Object.keys(flags.user ?? {}).length > 0
  if (token !== undefined && !hasUsers && (flags.registry ?? flags.registryPort) !== undefined) {
    printWarning('The token does not protect the schema registry; --user does')
  }
  const logging = loggingFromVariables(process.env, flags.logLevel, printWarning)
  const cluster = await startCluster({
    ...toClusterOptions(flags, token),
    clusterId,
    properties: {
      ...KAFKA_DEFAULTS,
      ...timestampDefaults(flags),
      ...properties,
      ...logging.properties,
      ...flags.set,
    },
    logLevel: logging.logLevel,
    signal,
  })
  if (clusterId !== undefined && clusterId !== cluster.clusterId) {
    printWarning(`CLUSTER_ID is ignored: the data belongs to cluster ${cluster.clusterId}`)
  }
  const { controlPort: port, advertisedHost = HOST } = flags
  try {
    return {
      cluster,
      control:
        port === undefined ? null : await cluster.control({ port, token, ...httpAccess(flags) }),
      token,
      bindHost: advertisedHost === HOST ? HOST : ALL_INTERFACES,
      httpHost: httpAccess(flags).host,
      containerServers: containerServers(flags, cluster),
      fromVariables: Object.keys(properties).filter((name) => flags.set[name] === undefined),
    }
  } catch (error) {
    await cluster.stop()
    throw error
  }
}

/** A virtual clock overwrites the producers' timestamps, which `--dashboard` alone must not do. */
function timestampDefaults(flags: StartFlags): Readonly<Record<string, string>> {
  const hasImpliedClock = flags.clock === undefined && dashboardOptions(flags) !== false
  return hasImpliedClock ? { 'log.message.timestamp.type': 'CreateTime' } : {}
}

/** Returns undefined if no server would check the token. */
function tokenOf(flags: StartFlags): string | undefined {
  const { controlPort, metricsPort, tokenFile } = flags
  if ((controlPort ?? metricsPort) !== undefined || dashboardOptions(flags) !== false)
    return readToken(flags)
  if (tokenFile === undefined) return undefined
  throw new ConfigError('--token-file requires --control-port, --dashboard or --metrics-port')
}

function toClusterOptions(flags: StartFlags, token: string | undefined): StartClusterOptions {
  const { metricsPort } = flags
  const dashboard = dashboardOptions(flags)
  return {
    ...sharedClusterOptions(flags),
    containerHost: flags.containerHost,
    containerPort: flags.containerPort,
    connect: connectOptions(flags),
    isolation: flags.isolation,
    dashboard: dashboard && { ...dashboard, token },
    metrics: metricsPort !== undefined && { port: metricsPort, token, ...httpAccess(flags) },
    // The dashboard has a button that advances the clock.
    clock: flags.clock ?? (dashboard === false ? 'real' : 'virtual'),
    storage: 'disk',
    dataDir: flags.dataDir,
    requestLog: flags.controlPort !== undefined,
    logFormat: flags.logFormat,
    // External clients may still be connected when the cluster stops.
    leaks: 'ignore',
    keepAlive: true,
  }
}

/** The REST API stays on the loopback interface unless the user chose its port. */
function connectOptions(flags: StartFlags): StartClusterOptions['connect'] {
  const { connect: workers, connectPort: port } = flags
  if (port !== undefined) return { workers: workers ?? 1, port, ...httpAccess(flags) }
  return workers === undefined ? undefined : { workers, ...httpAccess(flags), host: HOST }
}

function dashboardOptions(flags: StartFlags): HttpOptions | false {
  return serverOptions(flags, flags.dashboard, flags.dashboardPort)
}

function containerServers(flags: StartFlags, { brokers }: Cluster): string | null {
  const { containerHost, containerPort = CONTAINER_PORT } = flags
  if (containerHost === undefined) return null
  return brokers.map(({ id }) => `${containerHost}:${containerPort + id - 1}`).join(',')
}
