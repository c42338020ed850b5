import { setTimeout as pause } from 'node:timers/promises'
import type { Cluster } from '../../fixture/index.ts'
import type { ClusterView } from './cluster-view.ts'
import type { ControllerWatch } from './controller-watch.ts'
import { displayName } from './display-names.ts'
import type { History } from './history.ts'
import type { KafkajsWorkload } from './kafkajs-workload.ts'
import { logEndOffset } from './log-end.ts'
import type { Round } from './round.ts'
import type { LiveTimeline } from './live-timeline.ts'
import { until } from './until.ts'

/** Time for the leader to respond to fetches that were in flight when the followers were paused. */
const SETTLE_MS = 100
/** Shorter than any session timeout. */
const PAUSE_LIMIT_MS = 700

/** A replica's removal of records that the new leader does not have. */
export interface Truncation {
  readonly brokerId: number
  readonly from: number
  readonly to: number
}

export interface KillRound {
  readonly title: string
  readonly story: LiveTimeline
  readonly cluster: Cluster
  readonly view: ClusterView
  readonly watch: ControllerWatch
  readonly history: History
  readonly workload: KafkajsWorkload
  /** Grows as the brokers report truncations. */
  readonly truncations: readonly Truncation[]
  readonly topics: readonly string[]
  /** The partition whose leader is killed, and that leader. */
  readonly topic: string
  readonly partition: number
  readonly leader: number
}

/** Kills a leader, waits for the election, restarts the broker and waits for full ISRs. */
export async function killRound(round: KillRound): Promise<Round> {
  const { story, cluster, view, history, topic, partition, leader } = round
  const name = `${topic}-${partition}`
  story.heading(`Kill broker ${leader}, the leader of ${name} (${displayName(round.title)})`)
  await leaveUnreplicatedTail(round)
  const killedMs = story.nowMs()
  await cluster.broker(leader).kill()
  resumeOthers(round)
  story.log(
    `Broker ${leader} was killed with SIGKILL after ${history.acks.length} acknowledged records`,
  )
  const newLeader = await view.newLeader(topic, partition, leader)
  story.log(`Broker ${newLeader} was elected leader of ${name} from the ISR`)
  const unavailableMs = await until(
    { what: `an acknowledgement from ${name} after the kill`, timeoutMs: 15_000 },
    () => history.unavailableMs(partition, killedMs),
  )
  story.log(`Writes to ${name} resumed after ${Math.round(unavailableMs)} ms`)
  if (round.watch.controllerId !== leader) {
    story.log(
      `The active controller is broker ${round.watch.controllerId} (epoch ${round.watch.epoch})`,
    )
  }
  const restartedMs = story.nowMs()
  await cluster.broker(leader).start()
  story.log(`Broker ${leader} restarted with the same port and data directory`)
  await view.fullIsr(round.topics, cluster.brokers.length)
  const backInIsrMs = story.nowMs() - restartedMs
  const truncations = round.truncations.filter(({ brokerId }) => brokerId === leader)
  const records = truncations.reduce((sum, { from, to }) => sum + from - to, 0)
  story.log(`Broker ${leader} truncated ${records} unacknowledged records and caught up`)
  story.log(`Broker ${leader} rejoined the ISR of every partition`)
  return {
    title: round.title,
    killed: leader,
    partition: name,
    newLeader,
    unavailableMs,
    truncatedRecords: records,
    backInIsrMs,
  }
}

/**
 * Pauses the followers with SIGSTOP while the producers continue. The leader then appends records
 * that are neither replicated nor acknowledged, and must truncate them after its restart.
 */
async function leaveUnreplicatedTail(round: KillRound): Promise<void> {
  const { story, cluster, leader, topic, partition, workload } = round
  const others = cluster.brokers.filter(({ id }) => id !== leader)
  for (const { pid } of others) process.kill(pid, 'SIGSTOP')
  await pause(SETTLE_MS)
  const broker = cluster.broker(leader)
  const before = (await logEndOffset(broker, topic, partition)) ?? 0
  const wanted = before + workload.sendTo(partition)
  // Records appended from now on cannot be in any fetch response to the paused followers.
  await until(
    { what: `unreplicated records on broker ${leader}`, timeoutMs: PAUSE_LIMIT_MS, everyMs: 10 },
    async () => {
      const end = await logEndOffset(broker, topic, partition)
      return end !== null && end >= wanted
    },
  ).catch(() => null)
  story.log(
    `Brokers ${others.map(({ id }) => id).join(' and ')} were paused, so broker ${leader} cannot replicate new records`,
  )
}

function resumeOthers({ cluster, leader }: KillRound): void {
  for (const { id, pid } of cluster.brokers) {
    if (id !== leader) process.kill(pid, 'SIGCONT')
  }
}
