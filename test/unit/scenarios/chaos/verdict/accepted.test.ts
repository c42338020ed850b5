import { describe, expect, it } from 'vitest'
import type { RunOutcome } from '../../../../../scenarios/chaos/app-outcome.ts'
import type { AcceptedCause, Violation } from '../../../../../scenarios/chaos/report.ts'
import { runPastAccepted } from '../../../../../scenarios/chaos/run-past-accepted.ts'
import { explainUnaccepted, isAccepted } from '../../../../../scenarios/chaos/verdict/accepted.ts'
import { compareContents } from '../../../../../scenarios/chaos/verdict/compare-contents.ts'
import { commit, fetch, historyOf, relay, runOf, send } from '../relay-history.ts'

it.each<[Partial<Violation>, AcceptedCause[], boolean]>([
  [{ cause: 'weak-acks' }, ['weak-acks'], true],
  [{ cause: 'weak-acks', otherCauses: ['redelivery'] }, ['weak-acks'], false],
  [
    {
      cause: 'kafkajs-dropped-partition',
      otherCauses: ['ignored-send-error'],
      pointsAtLibrary: true,
    },
    ['kafkajs-dropped-partition'],
    true,
  ],
  [{ cause: 'consumer-stopped' }, ['kafkajs-heartbeat-hang'], false],
  [
    { cause: 'consumer-stopped', defect: 'kafkajs-heartbeat-hang' },
    ['kafkajs-heartbeat-hang'],
    true,
  ],
])('%j is accepted by %j: %s', (violation, accept, expected) => {
  expect(isAccepted(violation as Violation, accept)).toBe(expected)
})

it('finds a record with another cause behind an accepted one', () => {
  const rejected = { error: 'TOPIC_AUTHORIZATION_FAILED' }
  const history = historyOf(3, [
    [fetch(0, 0), send(0, rejected), commit(1)],
    [fetch(1, 1), send(1, { acks: 0, error: null }), commit(2)],
    relay(2),
  ])
  const causeWith = (...accept: AcceptedCause[]) => {
    const run = runOf(history, { accept })
    return explainUnaccepted(compareContents(history, run)[0]!, run)?.cause
  }

  expect(causeWith()).toBe('ignored-send-error')
  expect(causeWith('ignored-send-error')).toBe('weak-acks')
  expect(causeWith('ignored-send-error', 'weak-acks')).toBe('ignored-send-error')
})

describe('a schedule in real time', () => {
  /** `bugs` has the cause that each fault reveals. A run ends at the first of them. */
  async function runSchedule(bugs: Record<number, string>, all = [1, 2, 3]) {
    const run = (numbers: readonly number[]) => {
      const culprit = numbers.find((number) => number in bugs)
      const faults = numbers.map((number) => ({ number, firedMs: number > culprit! ? null : 1 }))
      const violation = culprit && { cause: bugs[culprit], suspects: [culprit] }
      return {
        verdict: violation ? 'fail' : 'pass',
        violation: violation ?? null,
        faults,
      } as unknown as RunOutcome
    }

    return runPastAccepted(run(all), {
      accept: ['weak-acks'],
      run: (numbers) => Promise.resolve(run(numbers)),
      rerun: (numbers) => `--only ${numbers.join()}`,
      onAccepted: () => undefined,
    })
  }

  it('runs its other faults after an accepted violation', async () => {
    expect(await runSchedule({ 1: 'weak-acks', 3: 'weak-acks' })).toMatchObject({
      verdict: 'pass',
      faults: [{ number: 2 }],
      violations: [{ rerun: '--only 1' }, { rerun: '--only 3' }],
      untested: [expect.stringContaining('faults 1, 3')],
    })
  })

  it('fails for a later violation', async () => {
    expect(await runSchedule({ 1: 'weak-acks', 3: 'redelivery' })).toMatchObject({
      verdict: 'fail',
      violation: { cause: 'redelivery' },
      violations: [{ isAccepted: true }],
    })
  })

  it('does not pass if no fault would be left', async () => {
    expect((await runSchedule({ 1: 'weak-acks' }, [1])).verdict).toBe('fail')
  })
})
