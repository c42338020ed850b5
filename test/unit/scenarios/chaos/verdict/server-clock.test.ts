import { expect, it } from 'vitest'
import { judge } from '../../../../../scenarios/chaos/verdict/judge.ts'
import { historyOf, reading, RELAY, restart, rulesOf, send } from '../relay-history.ts'

const USE = { kind: 'server-clock', server: 'DB', use: '"SELECT due"' }
const TIMEOUT = { kind: 'timeout', quietMs: 10, silent: null, details: [] }
const RELIANCE = '"SELECT due" relies on the real clock of DB'

function judgeRun(steps: object[]) {
  return judge(historyOf(2, steps), rulesOf(RELAY))
}

it.each([
  ['a stall', [restart(1), reading(0, 2), TIMEOUT]],
  ['a violated guarantee', [send([1, 0]), reading(2)]],
])("is inconclusive for %s that may depend on a server's clock", (_, steps) => {
  expect(judgeRun(steps).conclusion.verdict).toBe('fail')
  expect(judgeRun([...steps, USE])).toMatchObject({
    conclusion: { verdict: 'inconclusive', reason: expect.stringContaining(RELIANCE) },
    tallies: [],
  })
})

it('names the clock if the service stalls without a fault', () => {
  expect(judgeRun([reading(0, 2), TIMEOUT, USE]).conclusion).toMatchObject({
    verdict: 'error',
    reason: expect.stringContaining(RELIANCE),
  })
})

it("says that a pass has not tested the server's clock", () => {
  expect(judge(historyOf(0, [USE]), { ...rulesOf(RELAY), input: 'none' })).toMatchObject({
    conclusion: { verdict: 'pass' },
    untested: [expect.stringContaining(RELIANCE)],
  })
})
