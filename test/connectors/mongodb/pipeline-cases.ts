import { expect, it } from 'vitest'
import { PASSWORD, USER } from '../../../fixture/launch/servers/external-server.ts'
import { failureOf } from '../../support/fixture/connector-runs.ts'
import {
  ALL_TYPES,
  bson,
  BYTES_CONVERTER,
  Connector,
  mongoSettings,
  PACKAGE,
  storedDocuments,
  type Setup,
} from './mongo-setup.ts'
import { range } from './source-cases.ts'

const COUNT = 2000

export function pipelineCases(setup: () => Setup): void {
  it('fails on a duplicate key unless errors are tolerated, and names the record', async () => {
    const { k, server } = setup()

    await k.produce('duplicates', ['{"_id": 1}', '{"_id": 1}'])
    await using sink = await Connector.start(k, 'duplicates', {
      ...mongoSettings('Sink', server),
      topics: 'duplicates',
      database: 'duplicates',
      'writemodel.strategy': `${PACKAGE}.sink.writemodel.strategy.InsertOneDefaultStrategy`,
    })
    expect(await failureOf(k, sink.name)).toContain('offset 1 of duplicates-0: v=1, code=11000')
  })

  // This restarts the server, so it is the last case.
  it('replicates a collection byte for byte across a crash of the server', async () => {
    const { k, server, client } = setup()
    const shared = {
      'connection.uri': `mongodb://${USER}:${PASSWORD}@127.0.0.1:${server.port}/?replicaSet=rs0`,
      'value.converter': BYTES_CONVERTER,
      collection: 'c',
    }
    const original = client.db('original').collection<{ _id: number }>('c')
    const replica = client.db('replica').collection('c')
    await original.insertOne(bson(ALL_TYPES) as never, { forceServerObjectId: true })
    await using source = await Connector.start(k, 'from', {
      ...mongoSettings('Source', server),
      ...shared,
      database: 'original',
      'startup.mode': 'copy_existing',
      'output.format.value': 'bson',
      'poll.max.batch.size': 10,
    })
    await using sink = await Connector.start(k, 'to', {
      ...mongoSettings('Sink', server),
      ...shared,
      topics: 'original.c',
      database: 'replica',
      'change.data.capture.handler': `${PACKAGE}.sink.cdc.mongodb.ChangeStreamHandler`,
    })
    await sink.waitUntil(async () => (await replica.countDocuments()) === 1)
    await original.insertMany(range(0, COUNT).map((_id) => ({ _id })))
    await source.read('original.c', 2)

    await server.restart()
    await original.deleteOne({ _id: 0 })
    await original.updateOne({ _id: 1 }, { $set: { last: true } })

    expect(await source.read('original.c', COUNT + 3)).toHaveLength(COUNT + 3)
    await sink.waitUntil(async () => (await replica.countDocuments({ last: true })) === 1)
    expect(await storedDocuments(replica)).toEqual(await storedDocuments(original as never))
  })
}
