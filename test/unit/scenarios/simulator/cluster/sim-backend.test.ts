// Faults have their specified effect on a simulated cluster, inapplicable faults do nothing, and
// healing restores the cluster.
import { describe, expect, it } from 'vitest'
import { OperationHistory } from '../../../../../scenarios/simulator/history/history.ts'
import type { Fault } from '../../../../../scenarios/simulator/plan/fault.ts'
import { SimBackend } from '../../../../../scenarios/simulator/cluster/sim-backend.ts'
import { SimWorld } from '../../../../../src/sim/sim-world.ts'
import { chaosPlan } from '../../../../support/simulator/chaos-plan.ts'
import { emitUntyped } from '../../../../support/untyped-events.ts'

class BackendWorld {
  readonly world = new SimWorld({ seed: 3 })
  readonly backend: SimBackend
  readonly history: OperationHistory

  constructor(faults: readonly Fault[] = []) {
    const { world } = this
    const plan = chaosPlan({ faults })
    this.history = new OperationHistory(() => world.scheduler.nowMs)
    this.backend = new SimBackend(plan, world, this.history)
    this.backend.cluster.start()
    this.settle()
    for (const topic of plan.topics) this.backend.admin.ensureTopic(topic, () => undefined)
    world.runFor(500)
    this.settle()
  }

  settle(limitMs = 20_000): void {
    if (this.world.runUntil(() => this.backend.pending() === null, limitMs)) return
    throw new Error(`not healthy: ${this.backend.pending()?.reason}`)
  }

  inject(kind: Fault['kind'], target: string, more: Partial<Fault> = {}): string {
    const before = this.backend.fired.length
    this.backend.inject({ atMs: 0, kind, target, ...more } as Fault)
    return this.backend.fired
      .slice(before)
      .map(({ node, isIdle }) => (isIdle ? `${node} idle` : node))
      .join()
  }

  image() {
    return this.backend.cluster.views.get(101)!.image
  }
}

describe('the simulated backend', () => {
  it('adds a broker that registers and can host a replica', () => {
    const fixture = new BackendWorld()
    const { cluster, admin } = fixture.backend
    expect(cluster.addBroker()).toMatchObject({ name: 'b4', nodeId: 4 })
    fixture.settle()
    admin.reassign([{ topic: 't', partition: 0, replicas: [4, 1] }], () => undefined)
    fixture.world.runFor(500)
    fixture.settle()
    expect(
      fixture
        .image()
        .partition('t', 0)!
        .isr.toSorted((a, b) => a - b),
    ).toEqual([1, 4])
    expect(cluster.nodes.map(({ name }) => name).join()).toBe('b1,b2,b3,b4,c1,c2,c3')
  })

  it('undoes one fault and leaves the others', () => {
    const fixture = new BackendWorld()
    const { backend } = fixture
    fixture.inject('crash', 'b1')
    fixture.inject('crash', 'b2')
    const { row } = backend.activeFaults[0]!
    backend.undo(row)
    expect(backend.isUndone(row)).toBe(true)
    expect(backend.activeFaults.map(({ node }) => node)).toEqual(['b2'])
    expect(['b1', 'b2'].map((name) => backend.cluster.isRunning(name))).toEqual([true, false])
  })

  it('resolves a target when the fault fires', () => {
    const fixture = new BackendWorld()
    const { leader, replicas } = fixture.image().partition('t', 0)!
    expect(fixture.inject('reset', 'leader(t-0)')).toBe(`b${leader}`)
    expect(fixture.inject('reset', 'replica(t-0,1)')).toBe(`b${replicas[1]}`)
    const others = replicas.filter((id) => id !== leader).toSorted((a, b) => a - b)
    expect(fixture.inject('reset', 'follower(t-0,0)')).toBe(`b${others[0]}`)
    expect(fixture.inject('reset', 'follower(t-0,3)')).toBe(`b${others[1]}`)
    expect(fixture.inject('reset', 'any-broker(4)')).toBe('b2')
    expect(fixture.inject('reset', 'all')).toBe('b1,b2,b3,c1,c2,c3')
    const active = fixture.inject('reset', 'controller')
    expect(active).toMatch(/^c[123]$/)
    expect(fixture.inject('reset', 'other-controller(0)')).not.toBe(active)
    expect(fixture.inject('reset', 'coordinator(g)')).toBe(' idle')
    // A follower that is out of the ISR is ordered last.
    fixture.backend.cluster.crash(`b${others[0]}`)
    fixture.world.runFor(4000)
    expect(fixture.inject('reset', 'follower(t-0,0)')).toBe(`b${others[1]}`)
  })

  it('ignores a fault that does not apply', () => {
    const fixture = new BackendWorld()
    expect(fixture.inject('crash', 'b1')).toBe('b1')
    expect(fixture.inject('crash', 'b1')).toBe('b1 idle')
    expect(fixture.inject('pause', 'b1')).toBe('b1 idle')
    expect(fixture.inject('power-cut', 'b1')).toBe('b1 idle')
    expect(fixture.inject('wipe-disk', 'b1')).toBe('b1 idle')
    expect(fixture.inject('shutdown', 'b1')).toBe('b1 idle')
    expect(fixture.inject('corrupt-index', 'b1')).toBe('b1 idle')
    expect(fixture.inject('write-error', 'b1')).toBe('b1 idle')
    expect(fixture.inject('client-crash', 'nobody')).toBe(' idle')
    expect(fixture.inject('stale-disk', 'b2')).toBe('b2 idle')
    expect(fixture.inject('bit-flip', 'c1')).toBe('c1 idle')
  })

  it('undoes a fault at its end time, and all faults when it heals', () => {
    const fixture = new BackendWorld()
    const { world, backend } = fixture
    fixture.inject('crash', 'b1', { untilMs: 1000 })
    fixture.inject('pause', 'b2', { untilMs: 2000 })
    fixture.inject('crash', 'b3')
    world.runFor(999)
    expect(backend.cluster.isRunning('b1')).toBe(false)
    world.runFor(2)
    expect(backend.cluster.isRunning('b1')).toBe(true)
    expect(world.node('b2').isPaused).toBe(true)
    expect(backend.pending()?.reason).toBe('b2 is paused')
    world.runFor(1000)
    expect(world.node('b2').isPaused).toBe(false)
    expect(backend.pending()).toEqual({ invariant: 'cluster-recovers', reason: 'b3 is down' })
    backend.heal()
    fixture.settle()
  })

  it('crashes a node right after a disk operation', () => {
    const fixture = new BackendWorld()
    const { disk } = fixture.world.node('c1')
    const before = disk.operationsRun
    const fault = { params: { afterOperations: 2, tear: 'any' }, atMs: 0, untilMs: 5000 } as const
    expect(fixture.inject('power-cut', 'c1', fault)).toBe('c1')
    expect(fixture.backend.cluster.isRunning('c1')).toBe(true)
    fixture.backend.admin.ensureTopic({ ...chaosPlan().topics[0]!, name: 'late' }, () => undefined)
    fixture.world.runFor(4000)
    expect(fixture.backend.cluster.isRunning('c1')).toBe(false)
    expect(disk.operationsRun).toBe(before + 2)
    fixture.backend.heal()
    fixture.settle()
  })

  it('cancels that crash if the fault ends first', () => {
    const fixture = new BackendWorld()
    fixture.inject('crash', 'c1', { params: { afterOperations: 1_000_000 }, atMs: 0 })
    fixture.backend.heal()
    fixture.settle()
    expect(fixture.backend.cluster.isRunning('c1')).toBe(true)
  })

  it('keeps a link cut until the last of several faults ends', () => {
    const fixture = new BackendWorld()
    fixture.inject('cut', 'b1', { untilMs: 500, params: { peers: 'b2' } })
    fixture.inject('cut', 'b2', { untilMs: 900, params: { peers: 'b1' } })
    const healed = (): number =>
      fixture.world.trace.rows().filter(({ kind }) => kind === 'network.healed').length
    fixture.world.runFor(600)
    expect(healed()).toBe(0)
    fixture.world.runFor(600)
    expect(healed()).toBe(2)
  })

  it('never corrupts the last intact replica, unless the fault allows it', () => {
    const fixture = new BackendWorld()
    const corrupted = (): number =>
      ['b1', 'b2', 'b3'].filter((name) => fixture.world.node(name).disk.corruptions().length > 0)
        .length
    // A bit flip needs data to corrupt, so write to the segments directly.
    for (const name of ['b1', 'b2', 'b3']) {
      const path = 't-0/00000000000000000000.log'
      fixture.world
        .node(name)
        .disk.tree.open(path)
        .append([Buffer.alloc(64)])
    }
    const flip = { params: { where: 'any', topic: 't', partition: 0 } } as const
    for (const name of ['b1', 'b2', 'b3', 'b1']) fixture.inject('bit-flip', name, flip)
    expect(corrupted()).toBe(2)
    fixture.inject('bit-flip', 'b3', { params: { ...flip.params, isOverBudget: true } })
    expect(corrupted()).toBe(3)
  })

  it('records administrative operations in the history', () => {
    const fixture = new BackendWorld()
    fixture.inject('create-partitions', 't', { params: { count: 5 } })
    fixture.inject('create-partitions', 't', { params: { count: 1 } })
    fixture.inject('recreate-topic', 'other')
    fixture.world.runFor(1000)
    const seen = fixture.history.entries
      .filter(({ kind }) => kind !== 'invoke')
      .map(({ kind, operation }) => `${operation.op} ${kind}`)
    expect(seen.toSorted()).toEqual([
      'create-partitions fail',
      'create-partitions ok',
      'create-topic ok',
      'delete-topic ok',
    ])
    fixture.settle()
    expect(fixture.image().topicsByName.get('t')?.partitions.size).toBe(5)
  })

  it('restarts a node that could not open a log, once healing has repaired its disk', () => {
    const fixture = new BackendWorld()
    const { backend, world } = fixture
    const views = new Map(backend.cluster.viewsByName)
    emitUntyped(world.node('b2').ports.events, 'partition.offline', { topic: 't', partition: 0 })
    backend.heal()
    fixture.settle()
    const isRestarted = (name: string): boolean => backend.cluster.view(name) !== views.get(name)
    expect(['b1', 'b2', 'b3', 'c1'].filter(isRestarted)).toEqual(['b2'])
  })

  it('restarts a node that stopped by itself after healing', () => {
    const fixture = new BackendWorld()
    const { backend, world } = fixture
    fixture.inject('fsync-error', 'controller')
    fixture.inject('create-partitions', 't', { params: { count: 3 } })
    expect(world.runUntil(() => backend.cluster.views.size < 6, 2000)).toBe(true)
    world.runFor(3000)
    expect(backend.cluster.views.size).toBe(5)
    backend.heal()
    fixture.settle()
    expect(backend.cluster.views.size).toBe(6)
  })

  it('replaces the disk of a node that cannot start, if a fault may have corrupted it', () => {
    const lie: Fault = { atMs: 0, kind: 'lying-fsync', target: 'b1' }
    for (const faults of [[lie], []]) {
      const fixture = new BackendWorld(faults)
      const { cluster } = fixture.backend
      cluster.crash('b1')
      const metadata = cluster.machine('b1').disk.tree.open('t-0/partition.metadata')
      metadata.truncate(0)
      metadata.append([Buffer.from('version: 7\ntopic_id: x')])
      fixture.backend.heal()
      fixture.world.runFor(10_000)
      const isReplaced = faults.length > 0
      expect(fixture.backend.pending() === null).toBe(isReplaced)
      expect(fixture.backend.unrecoverable).toEqual(isReplaced ? [] : ['b1'])
    }
  })
})
