import { setTimeout as pause } from 'node:timers/promises'
import { coordinatorOf, leaderOf, type Cluster, type RunContext } from '../../../chaos/index.ts'
import { findBrokerInstability } from '../../../../fixture/internal.ts'
import { until } from '../../../../src/real/until.ts'
import { txnCoordinatorOf } from '../../lib/plan-builders.ts'
import type { CopyProcess } from './copy-process.ts'

const DOWN_MS = 1000
/** The pause between kills, which lets the copiers make progress. */
const CALM_MS = 1500

export interface KillCycleOptions {
  readonly cluster: Cluster
  readonly run: RunContext
  readonly copiers: readonly CopyProcess[]
  readonly into: string
  readonly isOver: () => boolean
}

export type Kills = Readonly<
  Record<'copiers' | 'transaction coordinators' | 'leaders' | 'group coordinators', number>
>

/** Kills copiers, leaders and coordinators in turn until the transfer is complete. */
export async function killInTurn(options: KillCycleOptions): Promise<Kills> {
  const { copiers, run, into, isOver } = options
  const kills = { copiers: 0, 'transaction coordinators': 0, leaders: 0, 'group coordinators': 0 }
  for (let turn = 0; !isOver(); turn += 1) {
    await pause(CALM_MS)
    const copier = copiers[turn % copiers.length]
    if (copier === undefined || isOver()) break
    const id = copier.task.transactionalId
    switch (turn % 5) {
      case 0:
      case 3:
        run.log(`Sending SIGKILL to copier ${id} (pid ${copier.pid})`)
        copier.kill()
        kills.copiers += 1
        break
      case 1:
        await killBroker(options, txnCoordinatorOf(id), `the transaction coordinator of ${id}`)
        kills['transaction coordinators'] += 1
        break
      case 2:
        await killBroker(options, leaderOf(into, 0), `the leader of ${into}-0`)
        kills.leaders += 1
        break
      default:
        await killBroker(options, coordinatorOf(id), `the group coordinator of ${id}`)
        kills['group coordinators'] += 1
    }
  }
  return kills
}

async function killBroker(
  { cluster, run }: KillCycleOptions,
  target: string,
  description: string,
): Promise<void> {
  const broker = await until(
    { what: description, timeoutMs: 30_000 },
    async () => (await run.findBroker(target)) ?? null,
  )
  run.log(`Sending SIGKILL to broker ${broker.id} (pid ${broker.pid}), ${description}`)
  await broker.kill()
  await pause(DOWN_MS)
  await broker.start()
  // Wait for full ISRs before killing another broker.
  await until({ what: 'all replicas to be in sync', timeoutMs: 120_000, everyMs: 200 }, () =>
    findBrokerInstability(cluster.admin, cluster.brokers).then(
      (problem) => problem === null,
      () => false,
    ),
  )
}
