import type { SimRandom } from '../../../src/sim/sim-random.ts'
import type { RaftCluster } from './raft-cluster.ts'

export interface NemesisOptions {
  /** How long to inject faults, in virtual time. */
  readonly durationMs: number
  /** Whether crashes may lose unsynced bytes and store changes. */
  readonly losesUnsynced: boolean
  /** Called between two appends. */
  readonly onTurn?: (random: SimRandom) => void
}

/**
 * Injects seeded random faults while appending records, then heals the cluster and waits for it to
 * converge. The faults are crashes, restarts, clean shutdowns, one-way and two-way network
 * partitions, and power loss on one node or all.
 */
export function harass(cluster: RaftCluster, options: NemesisOptions): void {
  const random = cluster.world.random('nemesis')
  const endMs = cluster.world.scheduler.nowMs + options.durationMs
  cluster.startAll()
  while (cluster.world.scheduler.nowMs < endMs) {
    const turns = 1 + random.below(12)
    for (let turn = 0; turn < turns; turn += 1) {
      if (random.chance(800)) cluster.propose(random.chance(50) ? 5000 : 0)
      options.onTurn?.(random)
      cluster.world.runFor(random.below(40))
    }
    misbehave(cluster, random, options.losesUnsynced)
    cluster.checkLogs(false)
  }
  cluster.heal()
  cluster.endStops()
  for (const id of cluster.ids) if (!cluster.isUp(id)) cluster.start(id)
  cluster.runUntilConverged()
  cluster.propose()
  cluster.world.runFor(5)
  cluster.runUntilConverged()
  cluster.checkLogs(true)
}

function misbehave(cluster: RaftCluster, random: SimRandom, losesUnsynced: boolean): void {
  const someone = (): number => cluster.ids[random.below(cluster.ids.length)] ?? 1
  const isPower = losesUnsynced && random.chance(500)
  switch (random.below(10)) {
    case 0:
      return cluster.crash(someone(), isPower)
    case 1:
      return cluster.crash(cluster.leader?.id ?? someone(), isPower)
    case 2:
    case 3:
      for (const id of cluster.ids) if (!cluster.isUp(id)) cluster.start(id)
      return
    case 4:
      return cluster.cut(someone(), someone())
    case 5:
      return cluster.isolate(random.chance(500) ? (cluster.leader?.id ?? someone()) : someone())
    case 6:
      return cluster.heal()
    case 7: {
      cluster.stop(someone(), isPower)
      return
    }
    case 8:
      if (losesUnsynced) cluster.cutPowerOnNextCommit()
      return
    default:
      // A process crash leaves unsynced bytes behind, which the following power cut loses.
      for (const id of cluster.ids) cluster.crash(id)
      cluster.startAll()
      cluster.world.runFor(random.below(20))
      if (losesUnsynced) cluster.cutPower()
  }
}
