import { expect, it } from 'vitest'
import {
  ENDED_EARLY,
  findIncomplete,
  needsCommits,
} from '../../../../../scenarios/chaos/verdict/completeness.ts'
import { HistoryFindings } from '../../../../../scenarios/chaos/verdict/findings.ts'
import type { Rules } from '../../../../../scenarios/chaos/verdict/rules.ts'
import { OutputTarget } from '../../../../../scenarios/chaos/verdict/target.ts'
import { historyOf, IN, item, reading, RELAY, relay, rulesOf } from '../relay-history.ts'

const DRAINING = { kind: 'state', state: 'draining' }
const CONFIRMED = [DRAINING, { kind: 'state', state: 'confirming' }, reading(1), reading(1)]
const AGGREGATE = new OutputTarget({ output: 'out', guarantee: 'final-value' })

it.each<[string, string | null, object[], Partial<Rules>]>([
  ['a restart', null, CONFIRMED, {}],
  ['no restart', ENDED_EARLY, [DRAINING, reading(1)], {}],
  ['only custom checks and no restart', null, [DRAINING, reading(1)], { targets: [] }],
  ['no reading after the faults', ENDED_EARLY, [reading(1)], { targets: [] }],
  ['a wrong final value', ENDED_EARLY, CONFIRMED, { targets: [AGGREGATE] }],
  ['a group that lags only after the final stop', null, [CONFIRMED, reading(0, 1)], {}],
  ['a commit during the final stop', null, [CONFIRMED, reading(0, 1), reading(1)], {}],
])('a run with %s is incomplete because: %s', (_, reason, steps, changes) => {
  const history = historyOf(1, [relay(0), ...steps], { isExhausted: true })
  const rules = { ...rulesOf(RELAY), ...changes }

  expect(findIncomplete(history, rules, new HistoryFindings(history, rules))).toBe(reason)
})

it('needs no commits for the input of a workload', () => {
  const inputs = [item({ ...IN, partition: -1 }, 0, 0)]
  expect(needsCommits(historyOf(0, [], { inputs }), rulesOf(RELAY))).toBe(false)
})
