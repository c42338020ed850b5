import { expect, it } from 'vitest'
import { startCluster } from '../../../../fixture/index.ts'
import { runKillWorkload } from '../../../support/streams/kill-workload.ts'

it.each([
  { processingGuarantee: 'exactly_once_v2', cacheMaxBytes: 0, broker: 1 },
  { processingGuarantee: 'at_least_once', cacheMaxBytes: 100_000, broker: 2 },
  { processingGuarantee: 'exactly_once_v2', cacheMaxBytes: 100_000, broker: 3, isAsync: true },
] as const)(
  'counts survive instance kills, a broker kill and a wiped state directory with %j',
  async ({ broker, ...options }) => {
    await using k = await startCluster({ brokers: 3 })
    const result = await runKillWorkload({
      ...options,
      bootstrapServers: k.bootstrapServers,
      killBroker: async () => {
        await k.broker(broker).kill()
        await k.broker(broker).start()
      },
    })
    expect(result.instanceKills).toBe(3)
    expect(result.uncommittedRecords).toBeGreaterThan(0)
    expect(result.restoredRecords).toBeGreaterThan(0)
  },
  180_000,
)
