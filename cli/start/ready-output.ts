import { KafketteError } from '../../src/base/errors.ts'
import { TOKEN_VARIABLE } from '../../src/base/http-options.ts'
import { colors } from '../../src/real/colors.ts'
import type { Started } from './launch.ts'
import type { ReadyService } from './serve.ts'

export function serviceOf(started: Started): ReadyService {
  const { cluster, control, containerServers, token } = started
  return {
    ready: readyFields(started),
    banner: banner(started),
    env: {
      ...cluster.env,
      ...(control !== null && { KAFKETTE_CONTROL_URL: control.url }),
      ...(cluster.dashboardUrl !== null && { KAFKETTE_DASHBOARD_URL: cluster.dashboardUrl }),
      ...(cluster.metricsUrl !== null && { KAFKETTE_METRICS_URL: cluster.metricsUrl }),
      ...(containerServers !== null && { KAFKETTE_CONTAINER_BOOTSTRAP_SERVERS: containerServers }),
    },
    secretEnv: token === undefined ? {} : { [TOKEN_VARIABLE]: token },
    failure: cluster.allDied.then(() => new KafketteError('ALL_DIED', 'every broker has exited')),
    diagnose: (options) => cluster.diagnose(options),
    stop: () => cluster.stop(),
  }
}

function readyFields({ cluster, control, containerServers }: Started): object {
  const brokers = cluster.brokers.map(({ id, host, port, pid }) => ({ id, host, port, pid }))
  return {
    bootstrapServers: cluster.bootstrapServers,
    ...(containerServers !== null && { containerBootstrapServers: containerServers }),
    brokers,
    pids: [...new Set(brokers.map(({ pid }) => pid))],
    ...(control !== null && {
      controlPort: control.port,
      controlUrl: control.url,
      controlHost: control.host,
    }),
    ...(cluster.dashboardUrl !== null && { dashboardUrl: cluster.dashboardUrl }),
    ...(cluster.metricsUrl !== null && { metricsUrl: cluster.metricsUrl }),
    ...(cluster.env['KAFKA_CONNECT_URL'] !== undefined && {
      connectUrl: cluster.env['KAFKA_CONNECT_URL'],
    }),
    schemaRegistryUrl: cluster.env['SCHEMA_REGISTRY_URL'],
  }
}

function banner(started: Started): string {
  const { cluster, control, bindHost, metricsHost, containerServers, fromVariables } = started
  const connectUrl = cluster.env['KAFKA_CONNECT_URL']
  const { registry } = cluster.components
  const rows = cluster.brokers.map(
    ({ id, host, port, pid }) =>
      `  broker ${id}  ${host}:${port}  ${colors.dim(`pid ${pid}`)}${bindNote(bindHost)}`,
  )
  return [
    `${colors.green('ready')}  cluster ${cluster.clusterId} in ${Math.round(cluster.startMs)} ms`,
    ...rows,
    '',
    `  bootstrap.servers=${colors.bold(cluster.bootstrapServers)}`,
    ...(containerServers === null
      ? []
      : [`  for containers: ${containerServers}${bindNote('0.0.0.0')}`]),
    ...(connectUrl === undefined
      ? []
      : [`  Kafka Connect at ${connectUrl}${bindNote(cluster.connect.worker(1).host)}`]),
    ...(registry === null
      ? []
      : [`  schema registry at ${registry.url}${bindNote(registry.components.host)}`]),
    ...(control === null ? [] : [`  control API at ${control.url}${bindNote(control.host)}`]),
    ...(cluster.dashboardUrl === null
      ? []
      : [`  dashboard at ${colors.bold(cluster.dashboardUrl)}`]),
    ...(cluster.metricsUrl === null
      ? []
      : [`  metrics at ${cluster.metricsUrl}${bindNote(metricsHost)}`]),
    ...(started.token === undefined ? [] : ['  HTTP requests require the token']),
    ...releaseLines(started),
    `  data in ${cluster.dataDir ?? 'memory'}`,
    ...(fromVariables.length === 0
      ? []
      : [`  from KAFKA_* variables: ${fromVariables.join(', ')}`]),
    '',
  ].join('\n')
}

function releaseLines({ cluster, protocol }: Started): readonly string[] {
  if (typeof protocol !== 'object') {
    const release = cluster.components.upgrade?.release ?? protocol
    return release === undefined ? [] : [`  running as Kafka ${release}`]
  }

  return Object.entries(protocol).map(
    ([id, version]) => `  broker ${id} is running as release ${version}`,
  )
}

function bindNote(host: string): string {
  return host === '127.0.0.1' ? '' : ` (listening on ${host})`
}
