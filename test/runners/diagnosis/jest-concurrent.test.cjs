const { startCluster } = require('kafkette')
const { failOnOwnCluster } = require('./cases.cjs')

for (const name of ['concurrent', 'sibling']) {
  test.concurrent(`fails-${name}`, () => failOnOwnCluster(startCluster, name))
}
