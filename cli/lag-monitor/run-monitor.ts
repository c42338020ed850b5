import { serveMonitor } from '../../platform/monitor/http/server.ts'
import { LagMonitor, type LagMonitorOptions } from '../../platform/monitor/index.ts'
import { budget } from '../../src/real/memory-budget.ts'
import { readCommandConfig } from '../command-config.ts'
import { warnUnknownSettings } from '../console/client-settings.ts'
import { listenForShutdown } from '../shutdown.ts'
import { toolPorts } from '../tool-ports.ts'
import { warnOfUnreadVariables } from '../unread-variables.ts'
import { printWarning } from '../print-problem.ts'

/** The rest of the heap is for requests and for the garbage collector. */
const STATE_HEAP_SHARE = 0.8

/** Durations are in milliseconds. */
export interface LagMonitorFlags {
  readonly bootstrapServer: string
  readonly commandConfig?: string
  readonly port: number
  readonly host: string
  readonly allowedHost?: readonly string[]
  readonly clusterName: string
  readonly json?: true
  readonly offsetRefresh: number
  readonly topicRefresh: number
  readonly intervals: number
  readonly minDistance: number
  readonly expireGroup: number
  readonly allowedLag: number
  readonly minimumComplete: number
  readonly groupAllowlist?: string
  readonly groupDenylist?: string
}

/** Runs the monitor and its HTTP server until shutdown is requested. */
export async function runMonitor(flags: LagMonitorFlags): Promise<void> {
  const err = (line: string): void => void process.stderr.write(`${line}\n`)
  warnOfUnreadVariables(process.env, printWarning)
  const properties = {
    ...readCommandConfig(flags.commandConfig),
    'bootstrap.servers': flags.bootstrapServer,
  }
  const monitor = new LagMonitor(properties, toolPorts(err), optionsOf(flags))
  warnUnknownSettings(monitor.unknownProperties, { err })
  const { host, port, allowedHost = [], clusterName: cluster, json = false } = flags
  const stop = listenForShutdown({ stopsOnStdinEnd: json })
  try {
    const server = await serveMonitor(monitor, { host, port, allowedHosts: allowedHost })
    monitor.start()
    const { url } = server
    const groupsUrl = `${url}/v3/kafka/${encodeURIComponent(cluster)}/consumer`
    process.stdout.write(
      json
        ? `${JSON.stringify({ url, cluster, pid: process.pid })}\n`
        : `Monitoring ${flags.bootstrapServer}\n  groups   ${groupsUrl}\n  metrics  ${url}/metrics\n`,
    )
    const rejection = await Promise.race([stop.requested.then(() => null), monitor.rejected])
    await server.close()
    if (rejection !== null) throw rejection
  } finally {
    await monitor.close()
    stop.release()
  }
}

function optionsOf(flags: LagMonitorFlags): LagMonitorOptions {
  return {
    clusterName: flags.clusterName,
    offsetRefreshMs: flags.offsetRefresh,
    topicRefreshMs: flags.topicRefresh,
    intervals: flags.intervals,
    minDistanceMs: flags.minDistance,
    expireGroupMs: flags.expireGroup,
    allowedLag: flags.allowedLag,
    minimumComplete: flags.minimumComplete,
    groupAllowlist: flags.groupAllowlist ?? null,
    groupDenylist: flags.groupDenylist ?? null,
    maxStateBytes: budget.heapBytes * STATE_HEAP_SHARE,
  }
}
