// The runner works around a known defect only for the library that has it.
import { expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import type { InjectorOptions } from '../../../scenarios/chaos/faults/fault-context.ts'
import { disconnectStaleLookups } from '../../../scenarios/chaos/faults/topic-faults.ts'
import { eventsOf } from '../../../scenarios/chaos/history/history.ts'
import { Recorder } from '../../../scenarios/chaos/history/recorder.ts'
import { RunClock } from '../../../scenarios/chaos/run-clock.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { listOffsetsApi } from '../../../src/wire/messages/02-list-offsets.ts'
import { ask } from '../../support/client/raw-client.ts'

it.each([
  ['aiokafka-0.15.0', 'disconnected', 1],
  ['billing', ErrorCode.NOT_LEADER_OR_FOLLOWER, 0],
])('%s sends ListOffsets to a follower: %s', async (clientId, result, warnings) => {
  await using cluster = await startCluster({
    brokers: 2,
    topics: { in: { partitions: 1, replicationFactor: 2 } },
  })
  await cluster.moveLeader('in', 0, 1)

  const history = new Recorder(new RunClock(new NodeClock()), [])
  const environment = { cluster, members: () => Promise.resolve([{ clientId }]) }
  await disconnectStaleLookups({ environment, history } as unknown as InjectorOptions)

  const topics = [{ name: 'in', partitions: [{ partitionIndex: 0, timestamp: -2 }] }]
  const lookUp = (broker: number) =>
    ask(cluster.broker(broker), listOffsetsApi, 5, { replicaId: -1, topics }).then(
      (response) => response.topics[0]?.partitions[0]?.errorCode,
      () => 'disconnected',
    )

  expect([await lookUp(1), await lookUp(2)]).toEqual([ErrorCode.NONE, result])
  expect(eventsOf(history, 'warning')).toHaveLength(warnings)
})
