// kafkette.auto.create.topics.wait.ms, with which a Metadata request behaves as in Redpanda.
import { expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import { metadataApi } from '../../../src/wire/messages/03-metadata.ts'
import { ask } from '../../support/client/raw-client.ts'

const WAIT = 'kafkette.auto.create.topics.wait.ms'
/** Longer than the test's timeout. */
const HOUR_MS = 3_600_000

async function describeNewTopic(properties: object, allowAutoTopicCreation = true) {
  await using k = await startCluster({
    properties: { 'auto.create.topics.enable': true, ...properties },
  })
  const request = { topics: [{ name: 'new' }], allowAutoTopicCreation }
  return (await ask(k.brokers[0]!, metadataApi, 8, request)).topics[0]
}

it('returns the topic that the request created', async () => {
  expect(await describeNewTopic({ [WAIT]: HOUR_MS })).toMatchObject({
    errorCode: ErrorCode.NONE,
    partitions: [{ errorCode: ErrorCode.NONE }],
  })
})

it.each([
  ['by default', {}, true],
  ['if the request does not allow creation', { [WAIT]: HOUR_MS }, false],
  ['if the broker does not', { [WAIT]: HOUR_MS, 'auto.create.topics.enable': false }, true],
  ['if the controller rejects it', { [WAIT]: 20, 'default.replication.factor': 3 }, true],
])('reports an unknown topic %s', async (_, properties, isAllowed) => {
  expect(await describeNewTopic(properties, isAllowed)).toMatchObject({
    errorCode: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
  })
})
