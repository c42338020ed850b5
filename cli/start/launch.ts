import {
  clusterOptions,
  CONTAINER_PORT,
  HOST,
  RELEASE_SETTING,
  startWithOptions,
} from '../../fixture/internal.ts'
import type { Cluster, ControlServer, StartClusterOptions } from '../../fixture/index.ts'
import { ConfigError } from '../../src/base/errors.ts'
import { printWarning } from '../print-problem.ts'
import { readSettings, readToken, readUsers } from '../secret-input.ts'
import { loggingFromVariables } from '../server/kafka-variables.ts'
import { ALL_INTERFACES, httpAccess } from './cluster-options.ts'
import { readConfigFile, readPolicyFile } from './config-file.ts'
import { withoutUnusableSettings } from './embedded-settings.ts'
import { settingsFromVariables } from '../../containers/images/variables.ts'
import { startOptions, type StartFlags } from './start-options.ts'
import { readStartVariables } from './start-variables.ts'

export interface Started {
  readonly cluster: Cluster
  readonly protocol: StartClusterOptions['protocol']
  readonly control: ControlServer | null
  /** The token of the control API, the dashboard and the metrics. */
  readonly token: string | undefined
  /** The bind address of the brokers' main listener. */
  readonly bindHost: string
  /** The bind address of the metrics server. */
  readonly metricsHost: string
  /** The bootstrap servers of the container listener. */
  readonly containerServers: string | null
  /** The names of the broker settings that came from `KAFKA_*` variables. */
  readonly fromVariables: readonly string[]
}

/** Kafka defaults that the test fixture turns off, but that other clients expect. */
const KAFKA_DEFAULTS = { 'auto.create.topics.enable': 'true' }
/** A virtual clock overwrites the producers' timestamps, which `--dashboard` alone must not do. */
const IMPLIED_CLOCK_DEFAULTS = { 'log.message.timestamp.type': 'CreateTime' }

/**
 * Starts the cluster and the control API. The flags override the configuration file, which
 * overrides the `KAFKA_*` variables.
 */
export async function launch(
  given: StartFlags,
  hasCommand: boolean,
  signal: AbortSignal,
): Promise<Started> {
  const file = await readFiles(given)
  const { advertisedHost, containerHost } = file
  const secrets = { user: readUsers(given), set: readSettings(given) }
  const flags = { advertisedHost, containerHost, ...given, ...secrets }
  const options = await withImageRelease(startOptions(file, flags, hasCommand), flags.image)
  checkFlags(flags, options)
  if (options.trace && !hasCommand && flags.controlPort === undefined) {
    printWarning('Traces need a command or --control-port; without them, no failure is reported')
  }
  const token = tokenOf(flags, options)
  const security = securityFlags(flags, options)
  const variables = readStartVariables(process.env, hasCommand, printWarning, security, options)
  const { properties, clusterId, topics } = variables
  const logging = loggingFromVariables(process.env, options.logLevel, printWarning)
  const [dashboard, metrics] = [options.dashboard, options.metrics].map(
    (server) => server && { token, ...(server !== true && server) },
  )
  const resolved = clusterOptions({
    clusterId,
    ...options,
    ...(topics && { topics: { ...topics, ...options.topics } }),
    dashboard,
    metrics,
    clock: impliesVirtualClock(options) ? 'virtual' : options.clock,
    properties: {
      ...KAFKA_DEFAULTS,
      ...(impliesVirtualClock(options) && IMPLIED_CLOCK_DEFAULTS),
      ...properties,
      ...logging.properties,
      ...options.properties,
    },
    logLevel: logging.logLevel,
    signal: options.signal === undefined ? signal : AbortSignal.any([signal, options.signal]),
  })

  const onlyDiagnoses = hasCommand && (file.requestLog ?? flags.controlPort) === undefined
  const recording = onlyDiagnoses ? 'diagnosis' : resolved.recording
  const cluster = await startWithOptions({ ...resolved, recording })
  if (clusterId !== undefined && clusterId !== cluster.clusterId) {
    printWarning(`CLUSTER_ID is ignored: the data belongs to cluster ${cluster.clusterId}`)
  }
  const { controlPort: port } = flags
  try {
    if (flags.upgradeCheck === true && cluster.components.upgrade === null) {
      throw new ConfigError(
        '--upgrade-check requires --protocol with the older release that you run today, such as 3.9',
      )
    }

    return {
      cluster,
      protocol: options.protocol,
      control:
        port === undefined ? null : await cluster.control({ port, token, ...httpAccess(flags) }),
      token,
      bindHost: (options.advertisedHost ?? HOST) === HOST ? HOST : ALL_INTERFACES,
      metricsHost: (metrics && metrics.host) || HOST,
      containerServers: containerServers(options, cluster),
      fromVariables: Object.keys(properties).filter(
        (name) => options.properties?.[name] === undefined,
      ),
    }
  } catch (error) {
    await cluster.stop()
    throw error
  }
}

/** The security options under the names of their flags. */
function securityFlags(
  flags: StartFlags,
  { security, properties = {} }: StartClusterOptions,
): Parameters<typeof readStartVariables>[3] {
  const { tls, users, acls } = security ?? {}
  return {
    tls: tls || undefined,
    user: users,
    acls: acls && (flags.acls ?? flags.config),
    set: Object.fromEntries(Object.entries(properties).map(([k, v]) => [k, `${v}`])),
  }
}

async function readFiles({
  config,
  policy,
  embeddedKafka,
}: StartFlags): Promise<StartClusterOptions> {
  const file = config === undefined ? {} : await readConfigFile(config)
  const options = embeddedKafka === true ? withoutUnusableSettings(file, printWarning) : file
  return policy === undefined ? options : { ...options, policy: await readPolicyFile(policy) }
}

/** The dashboard has a button that advances the clock, which a Java worker cannot follow. */
function impliesVirtualClock({ clock, dashboard, connect }: StartClusterOptions): boolean {
  return clock === undefined && Boolean(dashboard) && connect?.java === undefined
}

function checkFlags(flags: StartFlags, { security }: StartClusterOptions): void {
  if (security?.tls && flags.controlPort === undefined) {
    throw new ConfigError(
      '--tls requires --control-port: clients download the CA certificate from /clients/java',
    )
  }
  if (flags.containerPort !== undefined && flags.containerHost === undefined) {
    throw new ConfigError('--container-port requires --container-host')
  }
}

/** Returns undefined if no server would check the token. */
function tokenOf(flags: StartFlags, options: StartClusterOptions): string | undefined {
  if (flags.controlPort === undefined && !options.dashboard && !options.metrics) {
    if (flags.tokenFile === undefined) return undefined
    throw new ConfigError('--token-file requires --control-port, --dashboard or --metrics-port')
  }
  const token = readToken(flags)
  // A program that starts a cluster for its tests protects only the control API on purpose.
  if (token === undefined || (flags.json === true && flags.config !== undefined)) return token
  if (options.connect !== undefined) printWarning('The token does not protect the Connect REST API')
  if (options.registry && options.security?.users === undefined) {
    printWarning('The token does not protect the schema registry; --user does')
  }
  return token
}

function containerServers(options: StartClusterOptions, { brokers }: Cluster): string | null {
  const { containerHost, containerPort = CONTAINER_PORT } = options
  if (containerHost === undefined) return null
  return brokers.map((_, index) => `${containerHost}:${containerPort + index}`).join(',')
}

/** Applies `--image`, unless the options or a variable select a release, and prints the result. */
async function withImageRelease(
  options: StartClusterOptions,
  image: string | undefined,
): Promise<StartClusterOptions> {
  if (image === undefined) return options

  const variable = settingsFromVariables(process.env).find(({ name }) => name === RELEASE_SETTING)
  const selected = options.protocol ?? options.properties?.[RELEASE_SETTING] ?? variable?.value
  if (selected !== undefined) {
    process.stderr.write(`the release ${JSON.stringify(selected)} overrides the tag of ${image}\n`)
    return { ...options, protocol: typeof selected === 'object' ? selected : String(selected) }
  }

  const { describeRelease, releaseOfImage } =
    await import('../../containers/images/image-release.ts')
  const release = releaseOfImage(image)
  const { level, text } = describeRelease(release)
  if (level === 'warning') printWarning(text)
  else process.stderr.write(`${text}\n`)

  return { ...options, protocol: release.name }
}
