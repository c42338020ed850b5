// The brokers load their group code with the first request, after a test has changed its surroundings.
const fs = require('node:fs')
const { tmpdir } = require('node:os')

exports.commitWithMocks = async (startCluster, mocks) => {
  const k = await startCluster({ brokers: 1, topics: { orders: {} } })
  const directory = process.cwd()
  process.chdir(tmpdir())
  mocks.useFakeTimers()
  mocks.resetModules()
  mocks.spyOn(fs, 'readFileSync').mockReturnValue('{ "a test\'s": "own file" }')
  try {
    await k.admin.groups.alterOffsets('shop', [{ topic: 'orders', partition: 0, offset: 7 }])
    return (await k.admin.groups.offsets('shop')).get('orders-0').offset
  } finally {
    mocks.restoreAllMocks()
    mocks.useRealTimers()
    process.chdir(directory)
    await k.stop()
  }
}
