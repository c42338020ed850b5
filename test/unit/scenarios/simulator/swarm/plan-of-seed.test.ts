// Every seed generates a valid plan, and together the seeds cover every option.
import { SEEDED_KINDS } from '../../../../../scenarios/simulator/swarm/fault-kinds.ts'
import { describe, expect, it } from 'vitest'
import type { Plan } from '../../../../../scenarios/simulator/plan/plan.ts'
import { budgetOf } from '../../../../../scenarios/simulator/plan/fault-budget.ts'
import { validatePlan } from '../../../../../scenarios/simulator/plan/validate-plan.ts'
import { PROBES } from '../../../../../scenarios/simulator/probes/index.ts'
import {
  BOUNDARY_PROBES,
  SNAPSHOT_BOUNDARY_PROBES,
  TRANSACTION_BOUNDARY_PROBES,
} from '../../../../../scenarios/simulator/swarm/boundary-probes.ts'
import { DATA_LOSS_KINDS } from '../../../../../scenarios/simulator/swarm/faults-of-seed.ts'
import { planOfSeed } from '../../../../../scenarios/simulator/swarm/plan-of-seed.ts'
import { standardPlan } from '../../../../../scenarios/simulator/swarm/standard-plan.ts'
import {
  SWARM_PROFILES,
  type Swarm,
} from '../../../../../scenarios/simulator/swarm/swarm-profile.ts'
import { SWARM_SIZES } from '../../../../../scenarios/simulator/swarm/swarm-size.ts'
import { LONG } from '../../../../support/tiers/long-tests.ts'

const SEEDS = Array.from({ length: 2000 }, (_, index) => index + 1)
const ALL: Swarm = { profile: 'all', size: 'full' }
const DATA: Swarm = { profile: 'data', size: 'full' }
const plans = SEEDS.map((seed) => planOfSeed(seed, ALL))

describe('planOfSeed', () => {
  const swarms = SWARM_SIZES.flatMap((size) => SWARM_PROFILES.map((profile) => ({ profile, size })))
  it.each(swarms)('generates valid plans for a few seeds of $profile, size $size', (swarm) => {
    for (const seed of SEEDS.slice(0, 20))
      expect(() => validatePlan(planOfSeed(seed, swarm))).not.toThrow()
  })

  it.each(swarms)('generates valid plans of profile $profile, size $size', LONG, (swarm) => {
    for (const seed of SEEDS) expect(() => validatePlan(planOfSeed(seed, swarm))).not.toThrow()
  })

  it('generates the same plan for the same seed, and different plans for different seeds', () => {
    expect(planOfSeed(7, DATA)).toEqual(planOfSeed(7, DATA))
    expect(new Set(plans.map((plan) => JSON.stringify({ ...plan, seed: 0, name: '' }))).size).toBe(
      SEEDS.length,
    )
  })

  it('generates every fault kind, client kind, profile, size and layout', () => {
    expect(new Set(plans.flatMap(({ faults }) => faults.map(({ kind }) => kind)))).toEqual(
      new Set(SEEDED_KINDS),
    )
    expect(kindsOfClients(plans)).toEqual(
      new Set([
        ...['producer', 'reader', 'offsets-watcher', 'group', 'admin', 'connect', 'kafkajs'],
        ...['transactional', 'copier', 'connect-group'],
      ]),
    )
    expect(new Set(plans.map(({ profile }) => profile))).toEqual(
      new Set(['data', 'groups', 'quorum', 'connect', 'transactions']),
    )
    expect(new Set(plans.map(({ cluster }) => cluster.brokers))).toEqual(new Set([1, 2, 3, 4, 5]))
    expect(new Set(plans.map(({ cluster }) => cluster.controllers))).toEqual(new Set([1, 3, 5]))
    expect(new Set(plans.map(({ cluster }) => cluster.layout))).toEqual(
      new Set(['separate', 'combined']),
    )
  })

  it('generates every value of acks, compression, assignor and fetch limit', () => {
    const clients = plans.flatMap(({ workload }) => workload)
    const producers = clients.flatMap((client) => (client.kind === 'producer' ? client : []))
    const groups = clients.flatMap((client) => (client.kind === 'group' ? client : []))
    expect(new Set(producers.map(({ acks }) => acks))).toEqual(new Set([-1, 0, 1]))
    expect(new Set(producers.map(({ compression }) => compression)).size).toBe(5)
    expect(new Set(producers.map(({ inFlight }) => inFlight))).toEqual(new Set([1, 2, 5]))
    expect(new Set(groups.map(({ assignor }) => assignor)).size).toBe(3)
    expect(groups.map(({ groupProtocol }) => groupProtocol)).toContain('mixed')
    expect(
      new Set(plans.map(({ cluster }) => cluster.properties['replica.fetch.max.bytes'])),
    ).toEqual(new Set(['0', '1', '300', '4096', '1048576']))
  })

  it('enables compaction, an eager cleaner and several log directories only in some plans', () => {
    const isCompacted = (plan: Plan): boolean =>
      plan.topics.some(({ configs }) => configs['cleanup.policy'] === 'compact')
    const shareOf = (has: (plan: Plan) => boolean): number =>
      plans.filter(has).length / plans.length
    const shares = [
      shareOf(isCompacted),
      shareOf(({ cluster }) => 'log.cleaner.backoff.ms' in cluster.properties),
      shareOf(({ cluster }) => 'log.dirs' in cluster.properties),
    ]
    for (const share of shares) expect(share).toBeGreaterThan(0.02)
    for (const share of shares) expect(share).toBeLessThan(0.5)
    const keyless = plans
      .filter(isCompacted)
      .flatMap(({ topics, workload }) =>
        workload.filter(
          (client) =>
            (client.kind === 'kafkajs' || (client.kind === 'producer' && client.keys === 0)) &&
            topics.some(
              ({ name, configs }) => name === client.topic && 'cleanup.policy' in configs,
            ),
        ),
      )
    expect(keyless).toEqual([])
  })

  it('omits some fault kinds from every plan, and all faults from some plans', () => {
    const counts = plans.map(({ faults }) => new Set(faults.map(({ kind }) => kind)).size)
    expect(Math.max(...counts)).toBeLessThan(SEEDED_KINDS.length)
    expect(Math.min(...counts)).toBe(0)
  })

  it('keeps most plans within the fault budget, many of them with data-loss faults', () => {
    const isWithin = (plan: Plan): boolean => budgetOf(plan).holdsDurability
    const within = plans.filter(isWithin)
    expect(within.length).toBeGreaterThan(plans.length * 0.8)
    expect(within.length).toBeLessThan(plans.length * 0.97)
    const withDataLoss = within.filter(({ faults }) =>
      faults.some(({ kind }) => DATA_LOSS_KINDS.has(kind)),
    )
    expect(withDataLoss.length).toBeGreaterThan(plans.length / 10)
    const kinds = new Set(withDataLoss.flatMap(({ faults }) => faults.map(({ kind }) => kind)))
    for (const kind of DATA_LOSS_KINDS) expect(kinds).toContain(kind)
  })

  it('triggers faults at known probes', LONG, () => {
    const transactional = SEEDS.map((seed) =>
      planOfSeed(seed, { profile: 'transactions', size: 'full' }),
    )
    // Few clusters take snapshots.
    const more = SEEDS.map((seed) =>
      planOfSeed(SEEDS.length + seed, { profile: 'quorum', size: 'full' }),
    )
    const names = [...plans, ...transactional, ...more].flatMap(({ faults }) =>
      faults.flatMap(({ atProbe }) => atProbe?.name ?? []),
    )
    const known = new Set(PROBES.map(({ name }) => name))
    const all = [...BOUNDARY_PROBES, ...TRANSACTION_BOUNDARY_PROBES, ...SNAPSHOT_BOUNDARY_PROBES]
    expect(new Set(names)).toEqual(new Set(all))
    for (const name of all) expect(known).toContain(name)
  })

  it('generates small plans with every fault kind, mostly on three brokers', () => {
    const small = SEEDS.map((seed) => planOfSeed(seed, { profile: 'all', size: 'small' }))
    const kinds = new Set(small.flatMap(({ faults }) => faults.map(({ kind }) => kind)))
    expect(SEEDED_KINDS.filter((kind) => !kinds.has(kind))).toEqual([])
    // Every hundredth seed has the long plan for task-isolation.
    const long = small.filter(({ chaosMs }) => chaosMs >= 6000).map(({ seed }) => seed)
    expect(long).toEqual(SEEDS.filter((seed) => seed % 100 === 0))
    const threes = small.filter(({ cluster }) => cluster.brokers === 3)
    expect(threes.length).toBeGreaterThan(small.length * 0.8)
    expect(small.filter(({ faults }) => faults.length === 0).length).toBeLessThan(
      small.length * 0.1,
    )
  })

  it('uses transaction protocol 1 only if no request can be delayed', LONG, () => {
    const swarm: Swarm = { profile: 'transactions', size: 'small' }
    const sampled = SEEDS.map((seed) => planOfSeed(seed, swarm))
    const old = sampled.filter(({ workload }) =>
      workload.some(
        (client) => client.kind === 'kafkajs' || ('protocol' in client && client.protocol === 1),
      ),
    )
    expect(kindsOfClients(old)).toContain('kafkajs')
    expect(old.length).toBeGreaterThan(20)
    const kinds = new Set(old.flatMap(({ faults }) => faults.map(({ kind }) => kind)))
    for (const late of ['pause', 'hold', 'cut', 'latency']) expect(kinds).not.toContain(late)
  })
})

describe('standardPlan', () => {
  it('is valid, and differs between seeds only in its seed', () => {
    expect(() => validatePlan(standardPlan(3))).not.toThrow()
    expect({ ...standardPlan(3), seed: 4, name: 'standard-4' }).toEqual(standardPlan(4))
  })
})

function kindsOfClients(of: readonly Plan[]): ReadonlySet<string> {
  return new Set(of.flatMap(({ workload }) => workload.map(({ kind }) => kind)))
}
