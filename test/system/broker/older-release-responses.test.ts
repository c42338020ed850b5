// The expected values are those of Apache Kafka 2.4.1, 2.5.1, 2.6.3, 2.7.2 and 2.8.2.
import { expect, it } from 'vitest'
import { startCluster } from '../../../fixture/index.ts'
import { describeAclsApi } from '../../../src/wire/messages/29-describe-acls.ts'
import { createAclsApi } from '../../../src/wire/messages/30-create-acls.ts'
import { describeConfigsApi } from '../../../src/wire/messages/32-describe-configs.ts'
import { describeClientQuotasApi } from '../../../src/wire/messages/48-describe-client-quotas.ts'
import { ask } from '../../support/client/raw-client.ts'

const AUTHORIZER = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
}

it.each([
  ['2.4', null],
  ['2.5', ''],
])('under %s, the ACL APIs succeed with the message %j', async (protocol, expected) => {
  await using k = await startCluster({ protocol, properties: AUTHORIZER })
  const pattern = { resourceType: 2, resourceName: 'orders', resourcePatternType: 3 }
  const creations = [
    { ...pattern, principal: 'User:ada', host: '*', operation: 3, permissionType: 3 },
  ]
  const filter = { resourceTypeFilter: 1, patternTypeFilter: 1, operation: 1, permissionType: 1 }

  const created = await ask(k.broker(1), createAclsApi, 1, { creations })
  const described = await ask(k.broker(1), describeAclsApi, 1, filter)

  expect(created.results).toEqual([{ errorCode: 0, errorMessage: expected }])
  expect(described).toMatchObject({ errorCode: 0, errorMessage: expected })
})

it.each([
  ['2.6', null],
  ['2.7', ''],
])('under %s, DescribeConfigs has the message %j', async (protocol, expected) => {
  await using k = await startCluster({ protocol, topics: { orders: {} } })
  const resources = ['orders', 'unknown'].map((resourceName) => ({ resourceType: 2, resourceName }))

  const { results } = await ask(k.broker(1), describeConfigsApi, 1, { resources })

  expect(results).toMatchObject([
    { errorCode: 0, errorMessage: expected },
    { errorCode: 3, errorMessage: expected },
  ])
})

it.each([
  ['2.7', null],
  ['2.8', ''],
])('under %s, DescribeClientQuotas succeeds with the message %j', async (protocol, expected) => {
  await using k = await startCluster({ protocol })

  const response = await ask(k.broker(1), describeClientQuotasApi, 0, { components: [] })

  expect(response).toMatchObject({ errorCode: 0, errorMessage: expected })
})
