// Each task has one owner per generation, and is reassigned when its worker is killed or pauses for
// longer than the session timeout.
import { describe, expect, it, vi } from 'vitest'
import type { SimNode } from '../../../src/sim/sim-node.ts'
import {
  ConnectWorkers,
  countingSource,
  type TestWorker,
} from '../../support/connect/connect-workers.ts'
import { SimCluster } from '../../support/sim/sim-cluster.ts'
import { itSampled, LONG } from '../../support/tiers/long-tests.ts'

const PUT = { replaces: true, target: null }
const NAMES = ['w1', 'w2', 'w3']
const SETTINGS = {
  'bootstrap.servers': 'b1:9092',
  'heartbeat.interval.ms': '500',
  'session.timeout.ms': '6000',
  'scheduled.rebalance.max.delay.ms': '4000',
  'request.timeout.ms': '3000',
  'retry.backoff.max.ms': '400',
}

class World {
  readonly cluster: SimCluster
  readonly group: ConnectWorkers
  readonly nodes = new Map<string, SimNode>()
  /** Tasks that two workers owned in the same generation. */
  readonly shared: string[] = []

  constructor(seed: number, settings: Readonly<Record<string, string>> = {}) {
    this.group = new ConnectWorkers({ ...SETTINGS, ...settings })
    const properties = {
      'offsets.topic.replication.factor': '1',
      'group.initial.rebalance.delay.ms': '0',
    }
    this.cluster = new SimCluster({ seed, brokers: 1, properties })
    expect(this.cluster.waitReady()).toBe(true)
    for (const name of NAMES) this.start(name)
  }

  get nowMs(): number {
    return this.cluster.world.scheduler.nowMs
  }

  start(name: string): void {
    const node = this.nodes.get(name) ?? this.cluster.world.node(name)
    this.nodes.set(name, node)
    if (!node.isUp) node.restart()
    node.mayAwait = true
    this.group.unreachable.delete(name)
    void this.group.create(name, node.ports).herder.start()
  }

  async until(what: string, condition: () => boolean, limitMs = 60_000): Promise<void> {
    const check = (): boolean => {
      this.#checkOwners()
      return condition()
    }
    const isMet = await this.cluster.world.runUntilAsync(check, limitMs, { settles: 'marked' })
    const events = [...this.group.workers.values()].flatMap(({ name, events, herder }) => [
      `${name} of ${herder.groupGeneration} ${JSON.stringify(herder.stage())}`,
      ...events.slice(-4).map(({ message }) => `${name}: ${message}`),
    ])
    const state = JSON.stringify([...this.group.owners])
    expect(isMet, `${what}; ${state}; ${events.join('; ')}`).toBe(true)
  }

  /** Starts nine tasks, waits until each worker has three, and returns the leader. */
  async whenShared(): Promise<TestWorker> {
    const workers = [...this.group.workers.values()]
    await this.until('all are members', () =>
      workers.every(({ herder }) => herder.groupGeneration >= 0),
    )
    const leader = workers.find(({ herder }) => herder.isLeader)!
    void leader.herder.put('a', countingSource('a', 6), PUT)
    void leader.herder.put('b', countingSource('b', 3), PUT)
    await this.until('9 tasks on three workers', () => {
      return this.runsAll(9, NAMES) && Object.values(this.group.loads).join() === '3,3,3'
    })
    return leader
  }

  /** Whether every task runs on exactly one of `workers`. */
  runsAll(tasks: number, workers: readonly string[]): boolean {
    const { owners } = this.group
    return (
      owners.size === tasks &&
      [...owners.values()].every((each) => each.length === 1 && workers.includes(each[0]!))
    )
  }

  #checkOwners(): void {
    const seen = new Set<string>()
    for (const { task, worker, endMs } of this.group.runs) {
      const found = this.group.workers.get(`http://${worker}:8083/`)
      if (endMs !== null || found === undefined) continue
      const key = `${task} in ${found.herder.groupGeneration}`
      if (seen.has(key)) this.shared.push(key)
      seen.add(key)
    }
  }
}

describe('a simulated group of Connect workers', () => {
  itSampled([1, 2, 3])(
    'keeps one owner per task when one worker is killed and another is paused (seed %i)',
    async (seed) => {
      const world = new World(seed)
      const { group, nodes } = world
      const leader = await world.whenShared()

      const [killed, paused] = NAMES.filter((name) => name !== leader.name)
      nodes.get(killed!)!.crash()
      group.kill(killed!, world.nowMs)
      const rest = NAMES.filter((name) => name !== killed)
      await world.until('the tasks of the dead worker moved', () => world.runsAll(9, rest))

      nodes.get(paused!)!.pause()
      const others = new Set(rest.filter((name) => name !== paused))
      await world.until('its tasks run elsewhere', () => {
        const { owners } = group
        return [...owners.values()].every((each) => each.some((worker) => others.has(worker)))
      })
      nodes.get(paused!)!.resume()
      world.start(killed!)
      await world.until('all have their share again', () => {
        return world.runsAll(9, NAMES) && Object.keys(group.loads).length === 3
      })
      expect(world.shared).toEqual([])
    },
  )

  it('stops the tasks of a worker that cannot reach the coordinator before it reassigns them', async () => {
    const world = new World(4)
    await world.whenShared()
    const { group, cluster } = world
    const cutOff = [...group.workers.values()].find(({ herder }) => !herder.isLeader)!.name
    const { network } = cluster.world
    for (const broker of ['b1']) {
      network.cut(cutOff, broker)
      network.cut(broker, cutOff)
    }
    group.unreachable.add(cutOff)
    let mostOwners = 1
    const others = NAMES.filter((name) => name !== cutOff)
    await world.until('its tasks run elsewhere', () => {
      mostOwners = Math.max(mostOwners, ...[...group.owners.values()].map((each) => each.length))
      return world.runsAll(9, others)
    })
    expect(mostOwners).toBe(1)
    network.healAll()
    group.unreachable.delete(cutOff)
    await world.until('all have their share again', () => {
      return world.runsAll(9, NAMES) && Object.keys(group.loads).length === 3
    })
    expect(world.shared).toEqual([])
  })

  it('removes a worker whose herder is stuck, and stops its tasks before it reassigns them', async () => {
    const world = new World(6, {
      'rebalance.timeout.ms': '3000',
      'task.shutdown.graceful.timeout.ms': '60000',
    })
    const leader = await world.whenShared()
    const { group } = world
    void leader.herder.put('c', countingSource('c', 1, { hangs: 'true' }), PUT)
    await world.until('the task that hangs', () => world.runsAll(10, NAMES))
    const stuck = group.owners.get('c-0')![0]!
    const request = { connector: 'c', onlyFailed: false, includeTasks: true }
    await world.until('its restart', () => leader.herder.report('c').tasks[0]?.state === 'RUNNING')
    void leader.herder.restart(request)

    let mostOwners = 1
    const others = new Set(NAMES.filter((name) => name !== stuck))
    await world.until('its other tasks run elsewhere', () => {
      const owners = [...group.owners].filter(([task]) => task !== 'c-0').map(([, each]) => each)
      mostOwners = Math.max(mostOwners, ...owners.map((each) => each.length))
      return owners.length === 9 && owners.flat().every((worker) => others.has(worker))
    })
    expect(mostOwners).toBe(1)
    const { events } = [...group.workers.values()].find(({ name }) => name === stuck)!
    const said = events.map(({ message }) => message).filter((text) => text.includes('is leaving'))
    expect(said).toEqual([expect.stringContaining('rebalance.timeout.ms=3000. The ')])
  })

  it('rebalances again if a worker stops its tasks during a rebalance and is behind in the config topic', async () => {
    const world = new World(7)
    const leader = await world.whenShared()
    const { group, nodes, cluster } = world
    const [victim, slow] = [...group.workers.values()].filter((each) => each !== leader)
    const isJoining = ({ herder }: TestWorker): boolean => {
      const stage = herder.stage()
      return stage?.completedMs === null && stage.description.includes('membership')
    }

    // The paused worker keeps the rebalance open. A connector without tasks needs no second one.
    nodes.get(slow!.name)!.pause()
    void leader.herder.put('c', countingSource('c', 0), PUT)
    await world.until('the rebalance starts', () => isJoining(leader) && isJoining(victim!))
    // The victim sends JoinGroup again, still with its tasks, and stops them while it waits.
    cluster.world.network.reset(victim!.name, 'b1')
    await world.until('the victim stops its tasks', () => group.loads[victim!.name] === undefined)
    void leader.stores.configs.putTarget('c', 'PAUSED')
    await world.until(
      'the config changes',
      () => leader.stores.configs.state().connectors.get('c')?.target === 'PAUSED',
    )
    nodes.get(slow!.name)!.resume()

    await world.until('all tasks run again', () => world.runsAll(9, NAMES))
  })

  it('rebalances after a worker stopped its tasks because the config topic was unreadable', async () => {
    const world = new World(8)
    const leader = await world.whenShared()
    const refresh = vi
      .spyOn(leader.stores.configs, 'refresh')
      .mockRejectedValue(new Error('timeout'))
    leader.herder.alterOffsets('a', null).catch(() => undefined)
    await world.until(
      'the leader stops its tasks',
      () => world.group.loads[leader.name] === undefined,
    )

    refresh.mockRestore()
    await world.until('all tasks run again', () => world.runsAll(9, NAMES))
  })

  it('has the same trace for the same seed', LONG, async () => {
    const traces: string[] = []
    for (let run = 0; run < 2; run += 1) {
      const world = new World(5)
      await world.whenShared()
      traces.push(`${world.nowMs} ${world.cluster.world.trace.hash()}`)
    }
    expect(traces[1]).toBe(traces[0])
  })
})
