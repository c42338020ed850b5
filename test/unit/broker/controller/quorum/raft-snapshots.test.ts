// A replica that falls behind the leader's log start offset must catch up from a snapshot, even
// under faults. RaftChecker checks the quorum invariants throughout.
import { describe, expect, it } from 'vitest'
import { RaftCluster } from '../../../../support/broker/raft-cluster.ts'
import type { RaftNode } from '../../../../support/broker/raft-node.ts'
import { LONG } from '../../../../support/tiers/long-tests.ts'

function started(seed: number, options: { readonly observers?: number } = {}) {
  const cluster = new RaftCluster({ seed, voters: 3, ...options })
  cluster.startAll()
  const leader = cluster.runUntilLeader()
  return { cluster, leader }
}

/** Appends records and takes a snapshot, twice. The log then starts at the first snapshot. */
function appendAndTrim(cluster: RaftCluster, nodes: readonly RaftNode[]): void {
  for (let round = 0; round < 2; round += 1) {
    for (let count = 0; count < 5; count += 1) cluster.propose()
    cluster.world.runFor(300)
    for (const node of nodes) node.takeSnapshot()
    cluster.world.runFor(300)
  }
}

function othersThan(cluster: RaftCluster, id: number): readonly RaftNode[] {
  return cluster.running.filter((node) => node.id !== id)
}

describe('snapshots of the metadata log', () => {
  it('replace records that have been deleted', () => {
    const { cluster, leader } = started(1, { observers: 1 })
    const behind = [cluster.running.find((node) => node !== leader && node.id < 100)!.id, 101]
    for (const id of behind) cluster.crash(id)
    appendAndTrim(cluster, cluster.running)
    expect(leader.log.logStartOffset).toBeGreaterThan(0)
    for (const id of behind) cluster.start(id)
    cluster.runUntilConverged()
    for (const id of behind) {
      const { log, calls } = cluster.node(id)
      expect(log.logStartOffset).toBeGreaterThan(0)
      expect(calls.some((call) => call.startsWith('snapshot'))).toBe(true)
    }
    cluster.propose()
    cluster.runUntilConverged()
    cluster.checkLogs(true)
  })

  it('are loaded when a node restarts', () => {
    const { cluster, leader } = started(2)
    appendAndTrim(cluster, cluster.running)
    cluster.cutPower()
    cluster.runUntilConverged()
    const first = cluster.node(leader.id).calls.find((call) => call.startsWith('snapshot'))
    expect(first).toMatch(/^snapshot \d+$/)
    cluster.checkLogs(true)
  })

  it('are also sent to a replica whose log has diverged', () => {
    const { cluster, leader } = started(3)
    cluster.isolate(leader.id)
    for (let count = 0; count < 30; count += 1) cluster.proposeTo(leader)
    cluster.world.runUntil(
      () => othersThan(cluster, leader.id).some((node) => node.activeEpoch !== null),
      10_000,
    )
    appendAndTrim(cluster, othersThan(cluster, leader.id))
    cluster.heal()
    cluster.runUntilConverged()
    expect(leader.calls.some((call) => call.startsWith('snapshot'))).toBe(true)
    cluster.checkLogs(true)
  })

  it('survive a power loss at any point of the transfer', LONG, () => {
    let installed = 0
    for (let seed = 1; seed <= 20; seed += 1) {
      const { cluster, leader } = started(seed)
      const behind = cluster.running.find((node) => node !== leader)!.id
      cluster.crash(behind)
      appendAndTrim(cluster, cluster.running)
      cluster.start(behind)
      // The fetch takes a few milliseconds, so each seed crashes the node at a later point in it.
      cluster.world.runFor(seed)
      cluster.crash(behind, true)
      cluster.start(behind)
      cluster.world.runFor(seed % 7)
      cluster.cutPower()
      cluster.runUntilConverged()
      cluster.checkLogs(true)
      if (cluster.node(behind).log.logStartOffset > 0) installed += 1
    }
    expect(installed).toBeGreaterThan(5)
  })
})
