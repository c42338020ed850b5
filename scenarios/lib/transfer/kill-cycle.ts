import { setTimeout as pause } from 'node:timers/promises'
import { CoordinatorType, type Client } from '../../../src/client/index.ts'
import type { Cluster } from '../../../fixture/index.ts'
import type { LiveTimeline } from '../live-timeline.ts'
import { until } from '../../../src/real/until.ts'
import { coordinatorOf } from './coordinator-lookup.ts'
import type { CopyProcess } from './copy-process.ts'

const DOWN_MS = 1000
/** The pause between kills, which lets the copiers make progress. */
const CALM_MS = 1500

export interface KillCycleOptions {
  readonly cluster: Cluster
  readonly client: Client
  readonly story: LiveTimeline
  readonly copiers: readonly CopyProcess[]
  readonly into: string
  readonly isOver: () => boolean
}

export type Kills = Readonly<
  Record<'copiers' | 'transaction coordinators' | 'leaders' | 'group coordinators', number>
>

/** Kills copiers, leaders and coordinators in turn until the transfer is complete. */
export async function killInTurn(options: KillCycleOptions): Promise<Kills> {
  const { copiers, story, isOver } = options
  const kills = { copiers: 0, 'transaction coordinators': 0, leaders: 0, 'group coordinators': 0 }
  for (let turn = 0; !isOver(); turn += 1) {
    await pause(CALM_MS)
    const copier = copiers[turn % copiers.length]
    if (copier === undefined || isOver()) break
    const id = copier.task.transactionalId
    switch (turn % 5) {
      case 0:
      case 3:
        story.log(`Sending SIGKILL to copier ${id} (pid ${copier.pid})`, 'fault')
        copier.kill()
        kills.copiers += 1
        break
      case 1:
        await killBroker(options, 'transactions', id)
        kills['transaction coordinators'] += 1
        break
      case 2:
        await killBroker(options, 'leader', id)
        kills.leaders += 1
        break
      default:
        await killBroker(options, 'offsets', id)
        kills['group coordinators'] += 1
    }
  }
  return kills
}

async function killBroker(
  options: KillCycleOptions,
  role: 'transactions' | 'leader' | 'offsets',
  id: string,
): Promise<void> {
  const { cluster, story, client, into } = options
  const victim = await until(
    { what: `the broker to kill (${role}, ${id})`, timeoutMs: 30_000 },
    () => brokerOf(options, role, id),
  )
  const description = {
    transactions: `the transaction coordinator of ${id}`,
    leader: `the leader of ${into}-0`,
    offsets: `the group coordinator of ${id}`,
  }[role]
  const broker = cluster.broker(victim)
  story.log(`Sending SIGKILL to broker ${victim} (pid ${broker.pid}), ${description}`, 'fault')
  await broker.kill()
  await pause(DOWN_MS)
  await broker.start()
  // Wait for full ISRs before killing another broker.
  await until({ what: 'all replicas to be in sync', timeoutMs: 120_000, everyMs: 200 }, async () =>
    isFullyReplicated(client, cluster.brokers.length),
  )
}

async function brokerOf(
  { cluster, client, into }: KillCycleOptions,
  role: 'transactions' | 'leader' | 'offsets',
  id: string,
): Promise<number | null> {
  if (role === 'transactions') return coordinatorOf(cluster, CoordinatorType.TRANSACTION, id)
  if (role === 'offsets') return coordinatorOf(cluster, CoordinatorType.GROUP, id)
  const [topic] = await client.admin().describeTopics([into])
  const leader = topic?.partitions[0]?.leader ?? -1
  return leader < 0 ? null : leader
}

async function isFullyReplicated(client: Client, replicas: number): Promise<boolean> {
  const admin = client.admin()
  try {
    const names = (await admin.listTopics({ includeInternal: true })).map(({ name }) => name)
    const topics = await admin.describeTopics(names)
    return topics.every(({ partitions }) => partitions.every(({ isr }) => isr.length === replicas))
  } catch {
    return false
  } finally {
    await admin.close()
  }
}
