import { expect, it } from 'vitest'
import type { Cluster, ConnectorSettings, ReadRecord } from '../../../fixture/index.ts'
import { mongoUri } from '../../../fixture/launch/servers/database-servers.ts'
import { failureOf } from '../../support/fixture/connector-runs.ts'
import { Connector, mongoSettings, startConnectCluster, type Setup } from './mongo-setup.ts'

const COUNT = 2000
const DOCUMENTS_ONLY = { 'publish.full.document.only': true, 'poll.max.batch.size': 50 }

export function range(from: number, to: number): number[] {
  return Array.from({ length: to - from }, (_, index) => from + index)
}

function idsOf(records: readonly ReadRecord[]): number[] {
  return records.map(({ key }) => JSON.parse(key!)['_id'] as number)
}

function endsWith(id: number) {
  return (records: readonly ReadRecord[]) => idsOf(records.slice(-1))[0] === id
}

export function sourceCases(setup: () => Setup): void {
  /** The database has the connector's name, and one collection, `c`. */
  function start(name: string, more: ConnectorSettings = {}, k: Cluster = setup().k) {
    const settings = { ...mongoSettings('Source', setup().server), database: name, collection: 'c' }
    return Connector.start(k, name, { ...settings, ...DOCUMENTS_ONLY, ...more })
  }

  function insert(database: string, ids: readonly number[]) {
    const collection = setup().client.db(database).collection<{ _id: number }>('c')
    return collection.insertMany(ids.map((_id) => ({ _id })))
  }

  it('copies once, and resumes after the copy with the changes made while it was stopped', async () => {
    const { k } = setup()
    await insert('copy', range(0, 100))
    await using connector = await start('copy', { 'copy.existing': true })
    await connector.read('copy.c', 100)
    await k.connect.request('PUT', 'connectors/copy/stop')
    await connector.waitUntil(async () => (await k.connect.status('copy')).tasks.length === 0)
    await expect
      .poll(async () => (await connector.offsets())[0]?.offset)
      .toEqual({ _id: expect.stringMatching(/^\{"_data": "\w+"\}$/) })
    await insert('copy', [100])
    await k.connect.request('PUT', 'connectors/copy/resume')
    expect(idsOf(await connector.read('copy.c', endsWith(100)))).toEqual(range(0, 101))
  })

  it('continues after the collection is dropped', async () => {
    await using connector = await start('dropped', {
      pipeline: '[{"$match": {"operationType": "insert"}}]',
    })
    await insert('dropped', [1])
    await setup().client.db('dropped').dropCollection('c')
    await insert('dropped', [2])
    expect(idsOf(await connector.read('dropped.c', 2))).toEqual([1, 2])
  })

  it('advances the offset with heartbeats while only other collections change', async () => {
    const heartbeats = { 'heartbeat.interval.ms': 1, 'heartbeat.topic.name': 'beats' }
    await using connector = await start('idle', heartbeats)
    const before = await connector.read('beats', 1)
    await insert('elsewhere', [1])
    const { key, value } = (await connector.read('beats', before.length + 1)).at(-1)!
    expect([key, value]).toEqual([expect.stringMatching(/^\{"_data": /), null])
    await expect
      .poll(async () => (await connector.offsets())[0]?.offset)
      .toEqual({ _id: expect.toSatisfy((token: string) => token >= key!), HEARTBEAT: 'true' })
  })

  it('fails for a document that does not fit the schema, and for a wrong password', async () => {
    const { k, server } = setup()
    const schema = { type: 'record', name: 'R', fields: [{ name: 'name', type: 'string' }] }
    const output = {
      'output.format.value': 'schema',
      'output.schema.value': JSON.stringify(schema),
    }
    await using misfit = await start('misfit', output)
    await insert('misfit', [1])
    expect(await failureOf(k, misfit.name)).toContain("Missing field 'name'")

    const uri = `mongodb://app:wrong-secret@127.0.0.1:${server.port}`
    await using denied = await start('denied', { 'connection.uri': uri })
    expect(await failureOf(k, denied.name)).toMatch(/^(?!.*wrong-secret).*Authentication failed/s)
  })

  it('fails if the oplog has lost its position, unless errors are tolerated', async () => {
    const { k, client, server } = setup()
    const admin = client.db('admin')
    const loseHistory = async (appName: string) => {
      const data = { failCommands: ['getMore'], errorCode: 286, appName }
      const { count } = await admin.command({
        configureFailPoint: 'failCommand',
        mode: { times: 1 },
        data,
      })
      await admin.command({
        waitForFailPoint: 'failCommand',
        timesEntered: count + 1,
        maxTimeMS: 60_000,
      })
    }
    const named = (name: string) => ({
      'connection.uri': `${mongoUri(server.port)}&appName=${name}`,
    })
    await using strict = await start('lost', named('lost'))
    await loseHistory('lost')
    expect(await failureOf(k, strict.name)).toContain('change offset.partition.name')

    await using tolerant = await start('tolerant', {
      ...named('tolerant'),
      'mongo.errors.tolerance': 'all',
    })
    await loseHistory('tolerant')
    // The new stream starts at an unknown time, so only a later insert is certain to be in it.
    let id = 0
    await tolerant.waitUntil(async () => {
      await insert('tolerant', [(id += 1)])
      return (await k.read('tolerant.c').catch(() => [])).length > 0
    })
  })

  it('with exactly-once, repeats and loses nothing when the worker is killed', async () => {
    await using k = await startConnectCluster({
      properties: {
        'exactly.once.source.support': 'enabled',
        'session.timeout.ms': 1500,
        'heartbeat.interval.ms': 300,
      },
    })
    const connector = await start('killed', { 'poll.max.batch.size': 20 }, k)
    // This keeps the connector busy for 25 seconds, so that the kill interrupts it.
    const slow = k.fault({ api: 'Produce', delayMs: 250, times: Infinity })
    await insert('killed', range(0, COUNT))
    await connector.read('killed.c', 1)
    await k.connect.worker(1).kill()
    slow.remove()
    expect((await k.read('killed.c')).length).toBeLessThan(COUNT)
    await insert('killed', [COUNT])
    await k.connect.worker(1).start()
    expect(idsOf(await connector.read('killed.c', endsWith(COUNT)))).toEqual(range(0, COUNT + 1))
  })
}
