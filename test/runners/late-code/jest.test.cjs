const { startCluster } = require('kafkette')
const { commitWithMocks } = require('./first-use.cjs')

test('loads optional code into the main realm', async () => {
  expect(await commitWithMocks(startCluster, jest)).toBe(7)
})
