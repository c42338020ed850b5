import { expect, it } from 'vitest'
import { PASSWORD, USER } from '../../../fixture/launch/servers/external-server.ts'
import { localize, samplesOf, type Sample } from '../support/samples.ts'
import { Connector, PACKAGE, type Setup } from './mongo-setup.ts'

export function sampleCases(setup: () => Setup): void {
  /** The test server needs a login, and has no SRV record. */
  function start(sample: Sample) {
    const { k, server } = setup()
    const settings = localize(sample, k, server.port)
    const login = `mongodb://${USER}:${PASSWORD}@`
    const uri = settings['connection.uri']!.replace(/^mongodb(?:\+srv)?:\/\/(?:.*@)?/, login)
    return Connector.start(k, sample['name']!, { ...settings, 'connection.uri': uri })
  }

  const sources = samplesOf(`${PACKAGE}.MongoSourceConnector`)
  it.each(sources.map((sample) => [sample['name'], sample] as const))(
    'runs %s',
    async (name, sample) => {
      const { database = '', collection = '' } = sample
      const parts = [sample['topic.prefix'], database, collection, sample['topic.suffix']]
      const topic = parts.filter((part) => part !== undefined).join('.')
      await using connector = await start(sample)
      const documents = setup().client.db(database).collection(collection)
      const { insertedId } = await documents.insertOne({ state: 'new' })
      await documents.updateOne({ _id: insertedId }, { $set: { state: `${name} paid` } })
      const records = await connector.read(topic, (all) =>
        all.some(({ value }) => value?.includes(`${name} paid`)),
      )
      expect(records.at(-1)!.key).toContain(insertedId.toHexString())
      await setup().client.db(database).dropDatabase()
    },
  )

  const sinks = samplesOf(`${PACKAGE}.MongoSinkConnector`)
  it.each([
    ['case-23', 'alder-birch-2', 'mapped', 'orders'],
    ['case-43', 'alder-birch', 'cedar', 'Daisy'],
  ])('runs %s', async (name, topic, database, collection) => {
    const value = { _id: 'a', daisy: 'mapped', elm: 'orders' }

    await setup().k.produce(
      topic,
      [1, 2].map((version) => JSON.stringify({ ...value, version })),
    )
    await using connector = await start(sinks.find((sample) => sample['name'] === name)!)
    const documents = setup().client.db(database).collection(collection)
    await connector.waitUntil(async () => (await documents.countDocuments({ version: 2 })) > 0)
    expect(await documents.find().toArray()).toEqual([{ ...value, version: 2 }])
  })
}
