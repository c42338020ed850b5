import { ZERO_UUID } from '../../src/base/uuid.ts'
import type { QuorumDescription, QuorumReplica } from '../../src/client/index.ts'
import { tabTable } from '../columns.ts'
import { ToolError } from '../tool-errors.ts'

/** The output of `describe --status`. Throws `ToolError` if the leader is not a voter. */
export function quorumStatus(clusterId: string, quorum: QuorumDescription): readonly string[] {
  const leader = leaderOf(quorum)
  const slowest = quorum.voters.reduce((a, b) => (b.logEndOffset < a.logEndOffset ? b : a))
  const isKnown = leader.lastCaughtUpMs >= 0 && slowest.lastCaughtUpMs >= 0
  const knownLagMs = isKnown ? leader.lastCaughtUpMs - slowest.lastCaughtUpMs : -1
  const rows: readonly (readonly [string, string | number])[] = [
    ['ClusterId', clusterId],
    ['LeaderId', quorum.leaderId],
    ['LeaderEpoch', quorum.leaderEpoch],
    ['HighWatermark', quorum.highWatermark],
    ['MaxFollowerLag', leader.logEndOffset - slowest.logEndOffset],
    ['MaxFollowerLagTimeMs', leader === slowest ? 0 : knownLagMs],
    ['CurrentVoters', replicaList(quorum, quorum.voters)],
    ['CurrentObservers', replicaList(quorum, quorum.observers)],
  ]
  return rows.map(([name, value]) => `${`${name}:`.padEnd(24)}${value}`)
}

/** The output of `describe --replication`. Times are relative to `nowMs` unless it is null. */
export function quorumReplication(
  quorum: QuorumDescription,
  nowMs: number | null,
): readonly string[] {
  const leader = leaderOf(quorum)
  const followers = quorum.voters.filter((each) => each !== leader)
  return tabTable([leader, ...followers, ...quorum.observers], {
    NodeId: ({ id }) => id,
    DirectoryId: ({ directoryId }) => directoryId,
    LogEndOffset: ({ logEndOffset }) => logEndOffset,
    Lag: ({ logEndOffset }) => leader.logEndOffset - logEndOffset,
    LastFetchTimestamp: (row) => timeText(row.lastFetchMs, nowMs, 'last fetch'),
    LastCaughtUpTimestamp: (row) => timeText(row.lastCaughtUpMs, nowMs, 'last caught up'),
    Status: (row) =>
      row === leader ? 'Leader' : followers.includes(row) ? 'Follower' : 'Observer',
  })
}

function leaderOf({ voters, leaderId }: QuorumDescription): QuorumReplica {
  const leader = voters.find(({ id }) => id === leaderId)
  if (leader === undefined) {
    throw new ToolError('No value present', 'java.util.NoSuchElementException')
  }
  return leader
}

/** Formats `[{"id": 1, "directoryId": "...", "endpoints": [...]}]`, omitting unknown fields. */
function replicaList(quorum: QuorumDescription, replicas: readonly QuorumReplica[]): string {
  const texts = replicas.map(({ id, directoryId }) => {
    const endpoints = (quorum.endpoints.get(id) ?? []).map(
      ({ name, host, port }) => `"${endpointText(name, host, port)}"`,
    )
    return [
      `{"id": ${id}`,
      ...(directoryId === ZERO_UUID ? [] : [`, "directoryId": "${directoryId}"`]),
      ...(endpoints.length === 0 ? [] : [`, "endpoints": [${endpoints.join(', ')}]`]),
      '}',
    ].join('')
  })
  return `[${texts.join(', ')}]`
}

/** `CONTROLLER://host:9093`, IPv6 hosts in brackets. */
export function endpointText(name: string, host: string, port: number): string {
  return `${name}://${host.includes(':') ? `[${host}]` : host}:${port}`
}

function timeText(timeMs: number, nowMs: number | null, what: string): string {
  if (timeMs < 0) return '-1'
  if (nowMs === null) return `${timeMs}`
  if (timeMs > 0 && timeMs <= nowMs) return `${nowMs - timeMs} ms ago`
  throw new ToolError(
    'Error while computing relative time, possible drift in system clock.\n' +
      `Current timestamp is ${nowMs}, ${what} timestamp is ${timeMs}`,
    'org.apache.kafka.common.KafkaException',
  )
}
