const { KafketteError, startCluster } = require('kafkette')

test('runs a cluster and its lazily loaded parts under fake timers', async () => {
  const k = await startCluster({ brokers: 3, topics: { orders: {} }, connect: {} })
  await k.produce('orders', [{ value: { item: 'lamp' } }])
  expect(await k.read('orders')).toMatchObject([{ value: '{"item":"lamp"}' }])
  await k.check.noDuplicates()
  await k.stop()
})

test('rejects with the exported error classes', async () => {
  await expect(startCluster({ borkers: 3 })).rejects.toThrow(KafketteError)
})

test('keeps its classes when the module registry is reset', () => {
  expect(require('kafkette').KafketteError).toBe(KafketteError)
})
