// The watched collection disappears and comes back while the source is stopped.
import type { Db } from 'mongodb'
import { expect, it } from 'vitest'
import type { Cluster } from '../../../fixture/index.ts'
import { failureOf } from '../../support/fixture/connector-runs.ts'
import { compareWithJava } from './java-comparison.ts'
import { Connector, mongoSettings, type Setup } from './mongo-setup.ts'

const REMOVALS: Readonly<Record<string, (database: Db) => Promise<unknown>>> = {
  'strict-drop': (database) => database.dropCollection('c'),
  'strict-rename': (database) => database.renameCollection('c', 'old', { dropTarget: true }),
}

export function compareInvalidation(setup: () => Setup): void {
  const insert = (name: string, text: string) =>
    setup().client.db(name).collection('c').insertOne({ text })
  const settingsOf = (database: string) => ({
    ...mongoSettings('Source', setup().server),
    database,
    collection: 'c',
    'publish.full.document.only': true,
  })

  async function run(k: Cluster, name: string) {
    await using connector = await Connector.start(k, name, settingsOf(name))
    const readTexts = async () =>
      (await k.read(`${name}.c`).catch(() => [])).map(
        ({ value }) => JSON.parse(value!).text as string,
      )
    // A stream starts at an unknown time, so only a later insert is certain to be in it.
    const insertUntilSeen = (text: string) =>
      connector.waitUntil(async () => {
        await insert(name, text)
        return (await readTexts()).includes(text)
      })

    await insertUntilSeen('before')
    await connector.waitUntil(async () => (await connector.offsets()).length > 0)
    await k.connect.request('PUT', `connectors/${name}/stop`)
    await connector.waitUntil(async () => (await k.connect.status(name)).tasks.length === 0)

    await insert(name, 'stopped')
    await REMOVALS[name]!(setup().client.db(name))
    await insert(name, 'removed')
    // A new stream may include the last write before its start.
    await insert('elsewhere', 'later')

    await k.connect.request('PUT', `connectors/${name}/resume`)
    await insertUntilSeen('resumed')
    return [...new Set(await readTexts())]
  }

  compareWithJava(setup, { kind: 'invalidation', names: Object.keys(REMOVALS), run })

  it('names the difference if the original would repeat its changes', async () => {
    const { strict, client } = setup()
    await using connector = await Connector.start(strict, 'replayed', {
      ...settingsOf('replayed'),
      'startup.mode': 'timestamp',
      'startup.mode.timestamp.start.at.operation.time': Math.floor(Date.now() / 1000),
    })
    await insert('replayed', 'once')
    await client.db('replayed').dropCollection('c')
    expect(await failureOf(strict, connector.name)).toContain('repeats the same changes')
  })
}
