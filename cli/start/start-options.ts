// Combines the flags of `kafkette start` with its configuration file.
import type { ClockKind, Timing, Isolation, StartClusterOptions } from '../../fixture/index.ts'
import type { LogFlags } from '../log-flags.ts'
import type { SettingFlags, TokenFlags } from '../secret-input.ts'
import type { ClusterFlags, PluginPaths } from './cluster-flags.ts'
import { serverOptions, sharedClusterOptions } from './cluster-options.ts'
import type { ServeFlags } from './serve.ts'

export interface StartFlags extends LogFlags, SettingFlags, TokenFlags, ClusterFlags, ServeFlags {
  readonly config?: string
  readonly firstBrokerId?: number
  readonly topic?: StartClusterOptions['topics']
  readonly protocol?: string
  readonly policy?: string
  readonly image?: string
  readonly containerHost?: string
  readonly containerPort?: number
  readonly allowedHost?: readonly string[]
  readonly connect?: number
  readonly connectPort?: number
  readonly connectStrict?: boolean
  readonly connectAllowAws?: boolean
  readonly javaPluginPath?: PluginPaths
  readonly controlPort?: number
  readonly dashboard?: boolean
  readonly dashboardPort?: number
  readonly metricsPort?: number
  readonly trace?: true | string
  readonly dataDir?: string
  readonly isolation?: Isolation
  readonly clock?: ClockKind
  readonly timing?: Timing
}

const PORT = 9092

/** `flags.user` and `flags.set` must be the results of `readUsers` and `readSettings`. */
export function startOptions(
  file: StartClusterOptions,
  flags: StartFlags,
  hasCommand: boolean,
): StartClusterOptions {
  const defaults: StartClusterOptions = {
    port: hasCommand ? 0 : PORT,
    storage: 'disk',
    requestLog: flags.controlPort !== undefined,
    // External clients may still be connected when the cluster stops.
    leaks: 'ignore',
    ...(file.security === undefined && { security: { tls: false } }),
  }
  const merged = override({ ...defaults, ...file }, optionsOf(flags)) as StartClusterOptions
  return { ...merged, keepAlive: true }
}

function optionsOf(flags: StartFlags): StartClusterOptions {
  const { connect: workers, connectPort, metricsPort } = flags
  const { connectStrict: strict, connectAllowAws: allowAws } = flags
  const java = flags.javaPluginPath && { pluginPath: flags.javaPluginPath }
  const connect = serverOptions(
    flags,
    (workers ?? strict ?? allowAws ?? java) !== undefined,
    connectPort,
  )
  return {
    ...sharedClusterOptions(flags),
    firstBrokerId: flags.firstBrokerId,
    topics: flags.topic,
    protocol: flags.protocol,
    properties: flags.set,
    containerHost: flags.containerHost,
    containerPort: flags.containerPort,
    connect: connect === false ? undefined : { workers, strict, allowAws, java, ...connect },
    isolation: flags.isolation,
    dashboard: serverOptions(flags, flags.dashboard, flags.dashboardPort),
    metrics: serverOptions(flags, false, metricsPort),
    trace: flags.trace,
    clock: flags.clock,
    timing: flags.timing,
    dataDir: flags.dataDir,
    logLevel: flags.logLevel,
    logFormat: flags.logFormat,
  }
}

/** Merges objects by key and joins lists. A flag that was not given is undefined or false. */
function override(base: unknown, given: unknown): unknown {
  if (given === undefined || given === false) return base
  if (Array.isArray(given)) return [base ?? [], given].flat()
  if (typeof given !== 'object' || given === null) return given
  const merged = new Map(Object.entries(typeof base === 'object' ? (base ?? {}) : {}))
  for (const [name, value] of Object.entries(given)) {
    const result = override(merged.get(name), value)
    if (result !== undefined) merged.set(name, result)
  }
  return Object.fromEntries(merged)
}
