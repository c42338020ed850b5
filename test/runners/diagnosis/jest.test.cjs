const { startCluster } = require('kafkette')
const { defineCases, sendTooLarge } = require('./cases.cjs')

const globals = { describe, test, beforeAll, afterAll, beforeEach, afterEach }
defineCases({ ...globals, ...jest, failing: test.failing, withTimeout: test }, startCluster)

test('fails-assertion-count', async () => {
  expect.assertions(1)
  const k = await startCluster()
  await sendTooLarge(k, 'assertion-count').finally(() => k.stop())
})
