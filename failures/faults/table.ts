import * as clock from './clock-faults.ts'
import { CAPABILITIES, type Capability } from './cluster.ts'
import type { FaultDefinition, ParamsOf } from './definition.ts'
import * as disk from './disk-faults.ts'
import * as maintenance from './maintenance-faults.ts'
import * as network from './network-faults.ts'
import * as processes from './process-faults.ts'
import * as topic from './topic-faults.ts'

const FAILURES = {
  crash: processes.kill,
  'power-cut': processes.powerCut,
  'power-cut-all': processes.powerCutAll,
  pause: processes.pause,
  shutdown: processes.stop,
  'slow-node': processes.slowNode,
  'wipe-disk': disk.wipeDisk,
  'stale-disk': disk.staleDisk,
  'bit-flip': disk.corrupt,
  'lose-write': disk.loseWrite,
  'misdirect-write': disk.misdirectWrite,
  'read-error': disk.failingRead,
  'write-error': disk.failingWrite,
  'fsync-error': disk.failingSync,
  'lying-fsync': disk.lyingFsync,
  'disk-full': disk.diskFull,
  'slow-disk': disk.diskDelay,
  'log-dir-failure': disk.logDirFailure,
  'corrupt-index': disk.corruptIndex,
  latency: network.latency,
  cut: network.cut,
  reset: network.reset,
  'lose-responses': network.lostResponse,
  hold: network.hold,
  clog: network.clog,
  'clock-skew': clock.clockSkew,
  'clock-jump': clock.clockJump,
  'clock-drift': clock.clockDrift,
  'elect-preferred': topic.electPreferred,
  'create-partitions': topic.createPartitions,
  'reassign-topic': topic.reassignTopic,
  'alter-topic': topic.alterTopic,
  'client-crash': processes.clientKill,
  'client-pause': processes.clientPause,
  'stop-all': processes.stopAll,
}

/**
 * Planned work, in the order in which `--faults maintenance` rehearses it. A `Rerun` line selects by
 * position, so add at the end.
 */
const MAINTENANCE = {
  'upgrade-rollback': maintenance.upgradeRollback,
  'rolling-upgrade': maintenance.rollingUpgrade,
  'replace-broker': maintenance.replaceBroker,
  'add-broker': maintenance.addBroker,
  'drain-broker': maintenance.drainBroker,
  'rack-failure': maintenance.rackFailure,
  'rotate-certificates': maintenance.rotateCertificates,
  'rotate-password': maintenance.rotatePassword,
  'new-address': maintenance.newAddress,
  'recreate-topic': topic.recreateTopic,
  'unclean-election': maintenance.uncleanElection,
  'replace-controller': maintenance.replaceController,
}

/** The faults of a cluster, by the kind that schedules and traces store. */
const TABLE = { ...FAILURES, ...MAINTENANCE }

type Table = typeof TABLE

export type MaintenanceKind = keyof typeof MAINTENANCE

/** The spelling of a fault in saved schedules, JSON output and traces. */
export type ClusterFaultKind = keyof Table

/** The spelling of a fault in scenarios and printed text. */
export type FaultName<K extends ClusterFaultKind = ClusterFaultKind> = {
  [P in K]: [NonNullable<Table[P]['name']>] extends [never] ? P : NonNullable<Table[P]['name']>
}[K]

export type KindOfName<Name extends FaultName> = {
  [K in ClusterFaultKind]: Name extends FaultName<K> ? K : never
}[ClusterFaultKind]

export type FaultParams<K extends ClusterFaultKind> = ParamsOf<NonNullable<Table[K]['params']>>

export type FaultNeeds<K extends ClusterFaultKind> = Table[K]['needs'][number]

export const FAULTS: Readonly<Record<ClusterFaultKind, FaultDefinition>> = TABLE
export const FAULT_KINDS = Object.keys(FAULTS) as readonly ClusterFaultKind[]

export function isMaintenance(kind: ClusterFaultKind): boolean {
  return kind in MAINTENANCE
}

export function faultName(kind: ClusterFaultKind): string {
  return FAULTS[kind].name ?? kind
}

export function kindOfName(name: unknown): ClusterFaultKind | undefined {
  return FAULT_KINDS.find((kind) => faultName(kind) === name)
}

export function findMissingCapability(
  kind: ClusterFaultKind,
  capabilities: readonly Capability[],
): Capability | undefined {
  return FAULTS[kind].needs.find((each) => !capabilities.includes(each))
}

/** Completes "because ...". */
export function describeLack(capability: Capability): string {
  return `this cluster cannot ${CAPABILITIES[capability]} (capability "${capability}")`
}
