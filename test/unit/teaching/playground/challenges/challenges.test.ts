// CHALLENGE_SEEDS changes the number of seeds.
import { describe, expect, it } from 'vitest'
import type { SandboxAction, SandboxState } from '../../../../../teaching/model/sandbox.ts'
import {
  challengeFactory,
  listChallenges,
} from '../../../../../teaching/playground/challenges/challenge-activity.ts'
import {
  RESTART_CONSUMER,
  set,
  setTopic,
  SOLUTIONS,
  VERDICT_LIMIT_MS,
  type TimedActions,
} from '../../../../support/playground/challenge-solutions.ts'
import { SandboxDriver } from '../../../../support/playground/sandbox-driver.ts'
import { itSampled, LONG } from '../../../../support/tiers/long-tests.ts'

type Name = keyof typeof SOLUTIONS

const SEEDS = Array.from({ length: Number(process.env['CHALLENGE_SEEDS'] ?? 3) }, (_, at) => at + 1)
const EVIDENCE: Readonly<Record<Name, RegExp>> = {
  'lose-a-record': /^Missing: \d+ acknowledged records?\. Record #\d+ was acknowledged at offset/,
  'write-a-duplicate': /^Duplicated: .* is at offsets \d+ and \d+ of orders-0\.$/,
  'skip-a-record': /^delivery-semantics \(G6\): #\d+ .* was never delivered to billing/,
  'defeat-acks-all': /^acknowledged-writes-survive \(D1\): #\d+ was acknowledged at offset/,
  'survive-the-faults': /^Each of the test's \d{3} records is in the log exactly once\.$/,
}

const kill = (target: string): SandboxAction => ({ kind: 'kill', target })
const withoutFirst = (name: Name): TimedActions => SOLUTIONS[name].slice(1)
const send: SandboxAction = { kind: 'send', target: 'producer-1', key: 'k', value: 'same' }

/** `moved` shows that the attempt had the effect that could be mistaken for a solution. */
const WRONG: readonly (readonly [
  Name,
  attempt: string,
  TimedActions,
  moved?: (state: SandboxState) => number,
])[] = [
  ['lose-a-record', 'the same faults with acks=all', withoutFirst('lose-a-record')],
  [
    'lose-a-record',
    'an unavailable partition',
    [
      [0, set('producer-1', 'acks', '1')],
      ...['b2', 'b3', 'b1'].map((target) => [4000, kill(target)] as const),
    ],
  ],
  [
    'lose-a-record',
    'acks=0',
    [[0, set('producer-1', 'acks', '0')], ...withoutFirst('lose-a-record')],
    ({ counts }) => counts.lost,
  ],
  ['write-a-duplicate', 'retries of an idempotent producer', withoutFirst('write-a-duplicate')],
  [
    'write-a-duplicate',
    'sending the same text twice',
    [
      [0, send],
      [0, send],
    ],
  ],
  [
    'write-a-duplicate',
    'a group that reads a record twice',
    [[0, set('consumer-1', 'commit', 'none')], ...RESTART_CONSUMER],
    ({ groups }) => groups[0]!.repeated,
  ],
  [
    'skip-a-record',
    'committing after processing',
    withoutFirst('skip-a-record'),
    ({ groups }) => groups[0]!.repeated,
  ],
  [
    'skip-a-record',
    'automatic commits',
    [[0, set('consumer-1', 'commit', 'auto')], ...RESTART_CONSUMER],
  ],
  [
    'skip-a-record',
    'a paused member that still has its records',
    [
      [0, set('consumer-1', 'commit', 'before')],
      [8000, { kind: 'pause', target: 'consumer-1' }],
      [0, { kind: 'add-consumer', topic: 'orders', group: 'billing', protocol: 'classic' }],
    ],
  ],
  ['defeat-acks-all', 'a clean election', withoutFirst('defeat-acks-all')],
  [
    'defeat-acks-all',
    'a loss with acks=1',
    SOLUTIONS['lose-a-record'],
    ({ counts }) => counts.lost,
  ],
]

const start = (name: string, seed: number) => SandboxDriver.start(challengeFactory(name, seed)())
const hasVerdict = ({ challenge }: SandboxState): boolean =>
  challenge?.verdict === 'solved' || challenge?.verdict === 'failed'

describe('a challenge', () => {
  it('has a solution', () => {
    expect(listChallenges().map(({ name }) => name)).toEqual(Object.keys(SOLUTIONS))
  })

  it('starts with broker 1 as the leader, as its hints say, even if it registers last', async () => {
    const { activity } = await start('lose-a-record', 8)
    const partition = activity.stage.observer.frame().partitions.find(({ id }) => id === 'orders-0')
    expect(partition).toMatchObject({ leader: 1, isr: [1, 2, 3] })
  })

  describe.each(Object.keys(SOLUTIONS) as Name[])('%s', (name) => {
    itSampled(SEEDS)('is solved by its solution and not before, seed %i', async (seed) => {
      const driver = await start(name, seed)
      await driver.run(seed * 1100)
      expect(driver.state.challenge).toMatchObject({ verdict: 'open', explanation: null })
      await driver.play(SOLUTIONS[name])
      await driver.until(hasVerdict, VERDICT_LIMIT_MS)
      expect(driver.state.challenge).toMatchObject({
        verdict: 'solved',
        evidence: expect.stringMatching(EVIDENCE[name]),
        explanation: expect.any(String),
      })
    })
  })

  it.for(WRONG)('%s is not solved by %s', LONG, async ([name, , actions, moved = () => 1]) => {
    const driver = await start(name, 1)
    await driver.play(actions)
    await driver.run(15_000)
    expect(moved(driver.state)).toBeGreaterThan(0)
    expect(driver.state.challenge).toMatchObject({ verdict: 'open', evidence: null })
  })

  it('rejects the actions that would remove records without teaching anything', async () => {
    const driver = await start('lose-a-record', 1)
    expect(() => driver.act({ kind: 'wipe', target: 'b1' })).toThrow('does not allow the action')
    expect(() => driver.act(setTopic('cleanup.policy', 'compact,delete'))).toThrow('compaction')
    expect(() => challengeFactory('lose-a-recrod', 1)).toThrow('did you mean "lose-a-record"')
  })
})

describe('the fault test', () => {
  const solution: TimedActions = SOLUTIONS['survive-the-faults']
  const MISTAKES = [
    ['acks=1', set('producer-1', 'acks', '1'), /^Missing/],
    ['acks=0', set('producer-1', 'acks', '0'), /^Missing/],
    ['no idempotence', set('producer-1', 'enable.idempotence', 'false'), /^Duplicated/],
    ['min.insync.replicas=1', setTopic('min.insync.replicas', '1'), /^Missing/],
    ['unclean elections', setTopic('unclean.leader.election.enable', 'true'), /^Missing/],
  ] as const

  describe.each(SEEDS.slice(2))('with seed %i', (seed) => {
    itSampled(MISTAKES)('fails with %s', async (_name, mistake, evidence) => {
      const driver = await start('survive-the-faults', seed)
      await driver.play([...solution.slice(0, -1), [0, mistake], [0, { kind: 'run-test' }]])
      await driver.until(hasVerdict, VERDICT_LIMIT_MS)
      expect(driver.state.challenge).toMatchObject({
        verdict: 'failed',
        evidence: expect.stringMatching(evidence),
      })
    })
  })

  it(
    'sends records of its own, takes no actions meanwhile, and can be run again',
    LONG,
    async () => {
      const driver = await start('survive-the-faults', 1)
      expect(() => driver.act(kill('producer-1'))).toThrow('does not allow the action "kill"')
      driver.act(set('producer-1', 'rate', '0'), { kind: 'run-test' })
      expect(() => driver.act(set('producer-1', 'acks', 'all'))).toThrow('Wait until the test has')
      await driver.until(hasVerdict, VERDICT_LIMIT_MS)
      expect(driver.state.challenge!.verdict).toBe('failed')
      await driver.play(solution)
      await driver.until(hasVerdict, VERDICT_LIMIT_MS)
      expect(driver.state.challenge!.verdict).toBe('solved')
    },
  )
})
