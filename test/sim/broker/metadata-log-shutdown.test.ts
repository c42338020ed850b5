import { describe, expect, it } from 'vitest'
import { SimClient } from '../../support/sim/sim-client.ts'
import { SimCluster } from '../../support/sim/sim-cluster.ts'

const CONTROLLER = 101
const CLEAN_SHUTDOWN_FILE = '.kafka_cleanshutdown'

/** A controller with one batch in a slow fsync, and another that waits for the next fsync. */
function syncing() {
  const cluster = new SimCluster({ seed: 1, brokers: 1, controllers: 1 })
  const { world } = cluster
  expect(cluster.waitReady()).toBe(true)
  const node = cluster.controllers[0]!
  const quorum = () => cluster.view(CONTROLLER).quorum
  const durableEnd = quorum().durableEndOffset
  node.disk.extraFsyncUs = 500_000
  for (const name of ['first', 'second']) {
    const end = quorum().logEndOffset
    const client = new SimClient(world.node(name).ports, [{ host: node.name, port: 9093 }])
    client.createTopic(name, 1, () => {}, 1)
    expect(world.runUntil(() => quorum().logEndOffset > end, 200)).toBe(true)
  }
  expect(quorum().durableEndOffset).toBe(durableEnd)
  return { cluster, world, node, log: quorum().log }
}

describe.each(['controlled', 'whole-cluster'] as const)('a %s shutdown during an fsync', (kind) => {
  it('syncs the metadata log before it writes the clean shutdown file', () => {
    const { cluster, world, node, log } = syncing()
    cluster.shutdown(CONTROLLER, kind)
    expect(world.runUntil(() => node.ports.disk.exists(CLEAN_SHUTDOWN_FILE), 5000)).toBe(true)
    expect(log.recoveryPoint).toBe(log.logEndOffset)
  })

  it('does not use the disk after it has stopped', () => {
    const { cluster, world, node } = syncing()
    const stop = cluster.shutdown(CONTROLLER, kind)
    expect(world.runUntil(() => stop.isEnded, 5000)).toBe(true)
    const { operationsRun } = node.disk
    world.runFor(5000)
    expect(node.disk.operationsRun).toBe(operationsRun)
  })

  it('is unclean if the last fsync fails', () => {
    const { cluster, world, node } = syncing()
    node.disk.failNext('fsync', 'EIO')
    const stop = cluster.shutdown(CONTROLLER, kind)
    expect(world.runUntil(() => stop.isEnded, 5000)).toBe(true)
    expect(node.ports.disk.exists(CLEAN_SHUTDOWN_FILE)).toBe(false)
    expect(cluster.events.find((event) => event.kind === 'node.unclean-end')?.fields).toEqual({
      reason: expect.stringContaining('Failed to sync the metadata log'),
    })
  })
})
