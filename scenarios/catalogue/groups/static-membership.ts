import { chaosBeginMs, during, type Evidence } from '../lib/evidence.ts'
import { shows, sometimes } from '../lib/expectation.ts'
import { generationsOf, ownershipsOf, processesAll } from '../lib/group-evidence.ts'
import { at, group, producers } from '../lib/plan-builders.ts'
import { scenario } from '../lib/scenario.ts'

const SESSION_MS = 3000
const SOON_MS = 2500
const LATE_MS = 7000

/**
 * One static member restarts within its session timeout, which must not cause a rebalance, and
 * another restarts too late. In a second group, a new member reuses an instance ID and must fence
 * the old one.
 */
export const staticMembership = scenario('static-membership', {
  section: 'E',
  number: 46,
  summary: 'Static members restart within and after their session timeout, and one is fenced',
  lesson: 'group.instance.id lets a member restart without a rebalance, but it must be unique.',
  workload: [
    producers(2),
    group({ isStatic: true, sessionTimeoutMs: SESSION_MS }),
    group({
      name: 'twin',
      groupId: 'twins',
      isStatic: true,
      members: 2,
      late: { members: 1, afterMs: 8000, takesOver: true },
    }),
  ],
  faults: [
    at(SOON_MS, 'client-kill', 'member-1', { until: SOON_MS + 400 }),
    at(LATE_MS, 'client-kill', 'member-2', { until: LATE_MS + 2 * SESSION_MS }),
  ],
  chaos: '15s',
  profile: 'groups',
  expect: [
    sometimes('group.static-member-replaced'),
    sometimes('group.static-member-fenced'),
    shows('a restart within the session causes no rebalance', (evidence) => {
      const count = generationsBetween(evidence, SOON_MS, LATE_MS)
      return { isMet: count === 0, detail: `${count} new generations` }
    }),
    shows('a late restart rebalances twice', (evidence) => {
      const count = generationsBetween(evidence, LATE_MS, Infinity)
      return { isMet: count === 2, detail: `${count} new generations` }
    }),
    shows('the older member with the same instance ID is fenced', (evidence) => {
      const first = ownershipsOf(evidence, 'twins').find(({ operation }) => operation.op === 'lost')
      return {
        isMet: first?.process === 'twin-1',
        detail: first?.process ?? 'no member was fenced',
      }
    }),
    processesAll('member'),
  ],
  invariants: ['static-membership', 'single-owner', 'delivery-semantics', 'consumers-catch-up'],
  negativeControls: [
    {
      name: 'dynamic members',
      description: 'Without group.instance.id, every restart causes a rebalance.',
      change: (plan) => ({
        workload: plan.workload
          .filter(({ name }) => name !== 'twin')
          .map((client) => (client.kind === 'group' ? { ...client, isStatic: false } : client)),
      }),
      mustFail: ['a restart within the session causes no rebalance'],
    },
    {
      name: 'a restart is a rebalance',
      description: 'The coordinator starts a rebalance when a static member returns.',
      mutant: 'static-return-rebalances',
      mustFail: ['static-membership', 'a restart within the session causes no rebalance'],
    },
  ],
})

/** Counts the first group's generations that started in this part of the chaos phase. */
function generationsBetween(evidence: Evidence, fromMs: number, untilMs: number): number {
  const beganMs = chaosBeginMs(evidence)
  const earlier = ownershipsOf(during(evidence, { fromMs: 0, untilMs: beganMs + fromMs }), 'g')
  const before = new Set(earlier.map(({ operation }) => operation.generation))
  const part = during(evidence, { fromMs: beganMs + fromMs, untilMs: beganMs + untilMs })
  return generationsOf(part, 'g').filter((each) => !before.has(each)).length
}
