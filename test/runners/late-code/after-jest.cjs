// Jest has torn down the sandbox in which jest.test.mjs started this cluster.
module.exports = async () => {
  const k = globalThis.leftCluster
  console.log(`Voters after teardown: ${(await k.admin.quorum.describe()).voters.length}`)
  await k.stop()
}
