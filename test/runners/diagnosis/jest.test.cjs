const { startCluster } = require('kafkette')
const { defineCases } = require('./cases.cjs')

const globals = { describe, test, beforeAll, afterAll, beforeEach, afterEach }
defineCases({ ...globals, ...jest, failing: test.failing, withTimeout: test }, startCluster)
