// Under Compose, a broker keeps its data on this machine but has the container's paths.
import { expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { ConfigResourceType } from '../../../src/client/index.ts'
import { describeConfigsApi } from '../../../src/wire/messages/32-describe-configs.ts'
import { alterReplicaLogDirsApi } from '../../../src/wire/messages/34-alter-replica-log-dirs.ts'
import { describeLogDirsApi } from '../../../src/wire/messages/35-describe-log-dirs.ts'
import { ask } from '../../support/client/raw-client.ts'
import { eventually } from '../../support/eventually.ts'

it('describes, fills and cordons log directories by their names', async () => {
  await using k = await startCluster({
    logDirs: 2,
    properties: { 'kafkette.log.dir.names': '/data/a,/data/b/' },
    topics: { orders: { partitions: 1 } },
  })
  const broker = k.broker(1)
  const describe = async () => {
    const topics = [{ topic: 'orders', partitions: [0] }]
    const { results } = await ask(broker, describeLogDirsApi, 5, { topics })
    return results.map((each) => [each.logDir, each.topics.length, each.isCordoned])
  }

  const resources = [{ resourceType: 4, resourceName: '1', configurationKeys: ['log.dirs'] }]
  const { results } = await ask(broker, describeConfigsApi, 4, { resources })
  expect(results[0]!.configs).toMatchObject([{ value: '/data/a,/data/b/' }])

  const dirs = [{ path: '/data/b', topics: [{ name: 'orders', partitions: [0] }] }]
  const moved = await ask(broker, alterReplicaLogDirsApi, 2, { dirs })
  expect(moved.results[0]!.partitions).toEqual([{ partitionIndex: 0, errorCode: 0 }])

  await k.admin.configs.alter({ type: ConfigResourceType.BROKER, name: '1' }, [
    { name: 'cordoned.log.dirs', operation: 0, value: '/data/a' },
  ])
  await eventually(async () =>
    expect(await describe()).toEqual([
      ['/data/a', 0, true],
      ['/data/b', 1, false],
    ]),
  )
})
