import * as runner from 'node:test'
import { startCluster } from 'kafkette'
import { useCluster } from 'kafkette/node-test'
import cases from './cases.cjs'

const { describe, mock, test } = runner

cases.defineCases(
  {
    ...runner,
    beforeAll: runner.before,
    afterAll: runner.after,
    failing: test.todo,
    withTimeout: (name, run, timeout) => test(name, { timeout }, run),
    useFakeTimers: () => mock.timers.enable(),
    useRealTimers: () => mock.timers.reset(),
  },
  startCluster,
)

describe('concurrent tests', { concurrency: true }, () => {
  for (const name of ['concurrent', 'sibling']) {
    test(`fails-${name}`, () => cases.failOnOwnCluster(startCluster, name))
  }
})

test('parent', async (t) => {
  const k = await useCluster()
  const subtests = []
  cases.defineAdapterCases((name, run) => subtests.push(t.test(name, () => run(k))))
  await Promise.all(subtests)
})
