import { expect, it } from 'vitest'
import { numberFaults } from '../../../../scenarios/chaos/faults/describe-fault.ts'
import { findPlatformLimitation } from '../../../../scenarios/chaos/faults/fault-table.ts'
import { productionFaults } from '../../../../scenarios/chaos/faults/production-faults.ts'
import { randomFaults } from '../../../../scenarios/chaos/faults/random-faults.ts'
import type { FaultRecord } from '../../../../scenarios/chaos/history/fault-record.ts'
import type { Scenario, ScheduledFault } from '../../../../scenarios/chaos/scenario.ts'
import { findMissedFault, listIdleFaults } from '../../../../scenarios/chaos/verdict/coverage.ts'
import { combine } from '../../../../scenarios/chaos/verdict/judge.ts'
import { override } from '../../../support/ports/windows-fs.ts'

const SERVICE: Scenario = {
  app: ['node', 'app.js'],
  cluster: { registry: true },
  input: 'orders',
  faults: [],
  expect: { output: 'invoices', guarantee: 'at-least-once' },
}
const JAVA = { connect: { java: { pluginPath: ['plugins'] } } }

function unsupported(fault: ScheduledFault): FaultRecord {
  return { ...numberFaults([fault])[0]!, outcome: { state: 'unsupported', reason: 'no signal' } }
}

const FIRED: FaultRecord = {
  ...numberFaults([{ fault: 'retention', kind: 'retention', optional: true }])[0]!,
  number: 2,
  step: 2,
  outcome: { state: 'fired', firedMs: 0, endedMs: 1, broker: null, witness: null },
}

it('gives a seed the same schedule on every platform', () => {
  const generators = [randomFaults(), productionFaults(), productionFaults({ schedule: 3 })]
  const onHost = generators.map((generate) => generate(1, SERVICE))
  override(process, { platform: 'win32' })

  expect(generators.map((generate) => generate(1, SERVICE))).toEqual(onHost)
})

it.each([
  ['darwin', ''],
  ['win32', 'app-pause app-restart app-stop registry-outage retention scale scale'],
])('rules out these faults of a service on %s: %s', (platform, kinds) => {
  override(process, { platform })
  const faults = productionFaults({ schedule: 3 })(1, SERVICE)
  const ruledOut = faults.filter((fault) => findPlatformLimitation(SERVICE, fault) !== null)

  expect(
    ruledOut
      .map(({ kind = '' }) => kind)
      .sort()
      .join(' '),
  ).toBe(kinds)
})

it.each([
  ['pause', 1, {}, null],
  ['pause', 1, { isolation: 'process' }, 'Windows has no SIGSTOP'],
  ['stop', 1, { isolation: 'process' }, null],
  ['pause', 'worker', {}, null],
  ['stop', 'worker', {}, null],
  ['pause', 'worker', JAVA, 'Windows has no SIGSTOP'],
  ['stop', 'worker', JAVA, 'Windows has no SIGTERM'],
] as const)(
  'on Windows, a %s of %s in %j has the limitation %s',
  (fault, target, cluster, reason) => {
    override(process, { platform: 'win32' })
    expect(findPlatformLimitation({ ...SERVICE, cluster }, { fault, target })).toBe(reason)
  },
)

it.each([
  [2, { target: 'app', before: 'OffsetCommit' }, true],
  [2, { target: 'app', after: 'Produce' }, true],
  [1, { target: 'app', after: 'Produce' }, false],
  [2, { target: 'app' }, false],
  [2, { target: 1, before: 'Produce' }, false],
] as const)('on Windows with %d instances, rules out the kill %j: %s', (instances, kill, isOut) => {
  override(process, { platform: 'win32' })
  const scenario = { ...SERVICE, app: { command: ['node', 'app.js'], instances } }

  expect(findPlatformLimitation(scenario, { fault: 'kill', ...kill })).toBe(
    isOut ? 'Windows does not show which instance sent a request' : null,
  )
})

it('lists an unsupported fault that has no kind', () => {
  const stop = unsupported({ fault: 'stop', target: 'app', optional: true })
  expect(listIdleFaults([stop, FIRED])).toEqual([expect.stringMatching(/^fault 1 .*no signal$/)])
})

it("names the platform's limit if no fault fired", () => {
  const lasting: FaultRecord = {
    ...FIRED,
    fault: { fault: 'kill-if-ahead', optional: true },
    outcome: { state: 'missed', reason: 'no early commit' },
  }
  const stop = unsupported({ fault: 'stop', target: 'app', optional: true })

  expect(findMissedFault([lasting, stop])).toMatch(/^no fault fired; .*no signal$/)
})

it('passes without an unsupported fault only if that is optional and another has fired', () => {
  const stop = { fault: 'stop', target: 'app', kind: 'app-stop' } as const
  const verdictOf = (...faults: FaultRecord[]): string =>
    combine([], faults, { app: 'command', allowUntested: [] }).conclusion.verdict

  expect(verdictOf(unsupported({ ...stop, optional: true }), FIRED)).toBe('pass')
  expect(verdictOf(unsupported({ ...stop, optional: true }))).toBe('error')
  expect(verdictOf(unsupported(stop), FIRED)).toBe('error')
})

it('lists an unsupported fault although another of its kind has fired', () => {
  const restart = unsupported({ fault: 'retention', kind: 'retention', restart: true })
  expect(listIdleFaults([restart, FIRED])).toEqual([expect.stringMatching(/^fault 1 .*no signal$/)])
})
