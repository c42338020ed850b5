import { faultName, type FaultKind } from '../plan/fault.ts'
import type { FiredFault } from './run-result.ts'

export const FAULT_VERBS: Readonly<Record<FaultKind, string>> = {
  crash: 'was killed',
  'power-cut': 'lost power',
  'power-cut-all': 'lost power',
  pause: 'was paused',
  shutdown: 'began a controlled shutdown',
  'slow-node': 'was slowed down',
  'wipe-disk': 'was killed and its disk erased',
  'stale-disk': 'was killed and its disk restored from a backup',
  'bit-flip': 'had a bit flipped in a log segment',
  'lose-write': 'will silently lose its next write',
  'misdirect-write': 'will misdirect its next write',
  'read-error': 'will fail its next disk read',
  'write-error': 'will fail its next disk write',
  'fsync-error': 'will fail its next fsync',
  'lying-fsync': 'now has an fsync that does nothing',
  'disk-full': 'ran out of disk space',
  'log-dir-failure': 'lost a log directory',
  'slow-disk': 'now has a slow disk',
  'corrupt-index': 'was killed and its indexes corrupted',
  latency: 'now has high network latency',
  cut: 'was cut off from its peers',
  reset: 'had its connections reset',
  'lose-responses': 'had its responses dropped',
  hold: 'had its open connections stalled',
  clog: 'had its links stalled',
  'clock-skew': 'had its wall clock skewed',
  'clock-jump': 'had its wall clock shifted',
  'clock-drift': 'now has a drifting clock',
  'elect-preferred': 'was asked to elect preferred leaders',
  'create-partitions': 'received a request to add partitions',
  'recreate-topic': 'received requests to delete and re-create a topic',
  'reassign-topic': 'received a partition reassignment',
  'alter-topic': 'received a topic configuration change',
  'client-crash': 'was killed',
  'client-pause': 'was paused',
}

export function describeFired({ row, node, isIdle }: FiredFault): string {
  const name = faultName(row.kind)
  if (isIdle) return `Fault ${name} did not apply to ${row.target}`
  const params = Object.entries(row.params ?? {}).map(([key, value]) => `${key}=${String(value)}`)
  const details = params.length === 0 ? '' : ` (${params.join(', ')})`
  const subject = row.target === node ? node : `${node} [${row.target}]`
  return `Fault ${name}: ${subject} ${FAULT_VERBS[row.kind]}${details}`
}

export function describeFaultEnd({ row, node }: FiredFault): string {
  return `Fault ${faultName(row.kind)} on ${node} ended`
}
