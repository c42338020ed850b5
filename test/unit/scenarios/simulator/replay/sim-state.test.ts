import { describe, expect, it } from 'vitest'
import type { Frame } from '../../../../../dashboard/model/frame.ts'
import { RunFeed } from '../../../../../dashboard/frames/run-feed.ts'
import { zombieLeader } from '../../../../../scenarios/catalogue/replication/zombie-leader.ts'
import type { Fault } from '../../../../../scenarios/simulator/plan/fault.ts'
import type { Plan } from '../../../../../scenarios/simulator/plan/plan.ts'
import { SimObserver } from '../../../../../scenarios/simulator/replay/sim-observer.ts'
import { runPlanAsync } from '../../../../../scenarios/simulator/run/run-plan.ts'
import { planOfSeed } from '../../../../../scenarios/simulator/swarm/plan-of-seed.ts'
import { LONG } from '../../../../support/tiers/long-tests.ts'

/** Takes a frame after every `interval` events, and at the end. */
async function observe(plan: Plan, interval = 50) {
  const frames: Frame[] = []
  let observer: SimObserver
  const result = await runPlanAsync(plan, {
    observer: {
      onStart: ({ backend, world }) => {
        observer = new SimObserver(backend, new RunFeed())
        world.afterStep(() => {
          if (world.scheduler.eventsRun % interval === 0) frames.push(observer.frame())
        })
      },
      onEnd: () => frames.push(observer.frame()),
    },
  })
  return { frames, result, feed: observer!.feed.since(0).map(({ text }) => text) }
}

const withFaults = (...faults: Fault[]): Plan => ({
  ...zombieLeader.plan(1),
  faults,
  chaosMs: 2500,
})
const replicasOf = (frame: Frame) => frame.partitions.find(({ id }) => id === 't-0')?.replicas ?? []

describe('the state of a simulated cluster', () => {
  it('is read without changing a run with disk faults', LONG, async () => {
    const plan = withFaults(
      { kind: 'read-error', target: 'b1', atMs: 100 },
      { kind: 'read-error', target: 'b2', atMs: 200 },
      { kind: 'lose-write', target: 'b3', atMs: 300 },
      { kind: 'power-cut', target: 'b3', atMs: 500, untilMs: 700 },
    )
    const { frames, result } = await observe(plan, 5)
    expect(replicasOf(frames.at(-1)!)[0]?.log?.tail?.cells).toHaveLength(24)
    expect(result.traceHash).toBe((await runPlanAsync(plan)).traceHash)
  })

  it('has the truncated records without an earlier frame, and no padding', LONG, async () => {
    const { frames } = await observe(zombieLeader.plan(1), Infinity)
    const { truncation, log } = replicasOf(frames[0]!).find((each) => each.truncation)!
    expect(truncation?.records?.at(-1)?.offset).toBe(truncation!.from - 1)
    for (const { value } of [...truncation!.records!, ...log!.tail!.cells]) {
      expect(value).toMatch(/^[^|]+$/)
    }
  })

  it('tells a kill from a shutdown, lists cuts, and keeps unchanged objects', async () => {
    const { frames } = await observe(
      withFaults(
        { kind: 'shutdown', target: 'b1', atMs: 100, untilMs: 2400 },
        { kind: 'crash', target: 'b2', atMs: 2000, untilMs: 2400 },
        {
          kind: 'cut',
          target: 'b3',
          atMs: 2000,
          untilMs: 2400,
          params: { peers: 'b2,clients', direction: 'out' },
        },
      ),
    )
    const [first, second] = frames.filter(({ cuts }) => cuts.length > 0)
    expect(first?.nodes.slice(0, 3).map(({ process }) => process)).toEqual([
      'stopped',
      'killed',
      'running',
    ])
    expect(first?.cuts).toContainEqual({ id: 'b3>b2', from: 3, to: 2 })
    const down = (frame: Frame) => replicasOf(frame).filter((each) => each.down !== undefined)
    expect(down(first!).map(({ log }) => log?.tail?.cells.at(-1)?.offset)).toEqual(
      down(first!).map(({ log }) => log!.end - 1),
    )
    expect(down(second!)[0]).toBe(down(first!)[0])
    expect(second?.topics).toBe(first?.topics)
  })

  it('describes faults in words, and faults with one label as one', LONG, async () => {
    const common = { atMs: 100, untilMs: 200 }
    const label = 'The followers stall'
    const { feed, frames } = await observe(
      withFaults(
        { ...common, kind: 'pause', target: 'leader(t-0)' },
        { ...common, kind: 'cut', target: 'b1', params: { peers: 'controller', direction: 'in' } },
        { ...common, kind: 'hold', target: 'b2', label },
        { ...common, kind: 'hold', target: 'b3', label },
      ),
      10,
    )
    const texts = frames.findLast(({ faults }) => faults.length > 2)?.faults.map(({ text }) => text)
    expect(texts).toEqual([
      expect.stringMatching(/^Broker \d, the leader of t-0, was paused$/),
      'Broker 1 cannot receive from the active controller',
      label,
    ])
    expect(feed.filter((text) => text.includes(label))).toEqual([label, `Ended: ${label}`])
  })

  it('lists the Connect workers of a plan with their tasks', LONG, async () => {
    const plan = { ...planOfSeed(1, { profile: 'connect', size: 'small' }), faults: [] }
    const { frames, result } = await observe(plan, 200)
    const tasks = frames.flatMap(({ workers }) => workers.flatMap((each) => each.tasks))
    expect(tasks).toContainEqual(expect.stringMatching(/-source-0$/))
    expect(result.traceHash).toBe((await runPlanAsync(plan)).traceHash)
  })

  it.for([
    ['groups', 3, 'classic'],
    ['groups', 3, 'consumer'],
    ['shares', 1, 'share'],
  ] as const)(
    'has assignments and offsets with %s, seed %i and type %s',
    LONG,
    async ([profile, seed, type]) => {
      const drawn = planOfSeed(seed, { profile, size: 'small' })
      const workload = drawn.workload.map((each) =>
        each.kind === 'group' && type !== 'share' ? { ...each, groupProtocol: type } : each,
      )
      const plan = { ...drawn, workload, faults: [] }
      const { frames } = await observe(plan, 200)
      const group = frames
        .flatMap(({ groups }) => groups)
        .findLast((each) => each.type === type && each.assignments?.[0]?.partitions.length)!
      const names = plan.workload.map(({ name }) => name)
      expect(names.some((name) => group.assignments![0]!.client.startsWith(name))).toBe(true)
      expect(group.offsets!.some(([, offset]) => offset > 0)).toBe(true)
      expect(group.lags!.reduce((sum, lag) => sum + lag)).toBe(group.lag)
    },
  )
})
