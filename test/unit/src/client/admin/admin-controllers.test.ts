// Tests the routing of an admin client that is connected to controllers (KIP-919).
import { describe, expect, it } from 'vitest'
import { ConfigResourceType } from '../../../../../src/client/admin/admin-configs.ts'
import { ErrorCode } from '../../../../../src/wire/error-codes.ts'
import { metadataApi } from '../../../../../src/wire/messages/03-metadata.ts'
import { describeAclsApi } from '../../../../../src/wire/messages/29-describe-acls.ts'
import { incrementalAlterConfigsApi } from '../../../../../src/wire/messages/44-incremental-alter-configs.ts'
import { describeQuorumApi } from '../../../../../src/wire/messages/55-describe-quorum.ts'
import { describeClusterApi } from '../../../../../src/wire/messages/60-describe-cluster.ts'
import { scriptedAdmin } from '../../../../support/client/scripted-admin.ts'

const IDS = [1, 2, 3]

/** Three controllers, of which `quorum.active` accepts changes. */
async function connect(active: number) {
  const { scripted, admin, done } = scriptedAdmin(IDS.length)
  const quorum = { active }
  const brokers = IDS.map((brokerId) => ({ brokerId, host: `b${brokerId}`, port: 9092 }))

  for (const [id, node] of scripted.brokers) {
    const codeFor = (code: number) => (id === quorum.active ? ErrorCode.NONE : code)
    node.on(describeClusterApi, (_, reply) => reply({ brokers, controllerId: quorum.active }))
    node.on(describeAclsApi, (_, reply) => reply({}))
    node.on(incrementalAlterConfigsApi, ({ body }, reply) => {
      const isLogger = body.resources[0]!.resourceType === ConfigResourceType.BROKER_LOGGER
      reply({ responses: [{ errorCode: isLogger ? 0 : codeFor(ErrorCode.NOT_CONTROLLER) }] })
    })
    node.on(describeQuorumApi, (_, reply) => {
      const errorCode = codeFor(ErrorCode.NOT_LEADER_OR_FOLLOWER)
      reply({ topics: [{ partitions: [{ errorCode, leaderId: id }] }] })
    })
  }
  await done(admin.cluster.useControllers())

  const alter = (type: number, name: string) =>
    done(admin.configResources.alter([{ resource: { type, name }, alterations: [] }]))
  const alterCounts = () =>
    IDS.map((id) => scripted.broker(id).requests(incrementalAlterConfigsApi).length)
  return { scripted, admin, done, quorum, alter, alterCounts }
}

describe('an admin client that uses controllers', () => {
  it("alters any node's configs on the active controller, and its loggers on the node", async () => {
    const { scripted, alter, alterCounts } = await connect(2)
    await alter(ConfigResourceType.BROKER, '7')
    await alter(ConfigResourceType.BROKER, '1')
    await alter(ConfigResourceType.BROKER_LOGGER, '3')

    expect(alterCounts()).toEqual([0, 2, 1])
    expect(IDS.flatMap((id) => scripted.broker(id).requests(metadataApi))).toEqual([])
  })

  it.each(IDS)('reads from the active controller %i', async (active) => {
    const { scripted, admin, done } = await connect(active)
    await done(admin.acls.describe())
    expect(scripted.broker(active).requests(describeAclsApi)).toHaveLength(1)
  })

  it('follows a change of the active controller', async () => {
    const { admin, done, quorum, alter, alterCounts } = await connect(1)
    quorum.active = 3
    await alter(ConfigResourceType.TOPIC, 't')
    expect(alterCounts()).toEqual([1, 0, 1])

    quorum.active = 2
    expect((await done(admin.quorum.describe())).leaderId).toBe(2)
  })

  it('rejects an API that only brokers serve, and waits for an unknown controller', async () => {
    const { admin, done } = await connect(1)
    const code = 'UNSUPPORTED_ENDPOINT_TYPE'
    await expect(done(admin.quotas.describe([]))).rejects.toMatchObject({ code })
    await expect(done(admin.groups.list())).rejects.toMatchObject({ code })
    await expect(done(admin.features.describe(7))).rejects.toMatchObject({ code: 'TIMEOUT' })
  })
})
