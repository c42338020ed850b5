// Compares the REST API's responses with Apache Kafka's, which are recorded in
// test/vectors/connect-rest-*.json by `KAFKETTE_RECORD=1 npm run compare:connect`.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { DistributedWorker } from '../../connect/index.ts'
import { startCluster, type Cluster } from '../../fixture/index.ts'
import { findFreePort } from '../../src/real/free-port.ts'
import { callsFor, CASES } from '../comparison/connect/calls.ts'
import { exceptionFor, textOf, type WorkerKind } from '../comparison/connect/exceptions.ts'
import { play, type Place } from '../comparison/connect/play.ts'
import { brief, tidy, type NormalizedResponse } from '../comparison/connect/normalize-response.ts'
import { startOurWorker } from '../comparison/connect/transcript.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-connect-rest-'))
const clusters: Cluster[] = []

interface Asked {
  readonly url: string | null
  readonly herder?: DistributedWorker['herder']
  stop(): Promise<void>
}

afterAll(async () => {
  await Promise.all(clusters.map((cluster) => cluster.stop()))
  rmSync(directory, { recursive: true, force: true })
})

async function newCluster(): Promise<Cluster> {
  const cluster = await startCluster({
    brokers: 1,
    properties: { 'auto.create.topics.enable': true },
  })
  clusters.push(cluster)
  return cluster
}

function start(
  kind: WorkerKind,
  { bootstrapServers }: Cluster,
  more: Record<string, string> = {},
): Promise<Asked> {
  const workerProperties: Record<string, string> = {
    'bootstrap.servers': bootstrapServers,
    'key.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'value.converter': 'org.apache.kafka.connect.json.JsonConverter',
    'offset.flush.interval.ms': '200',
    ...more,
  }
  if (kind === 'distributed') {
    for (const topic of ['config', 'offset', 'status']) {
      workerProperties[`${topic}.storage.topic`] = `rest-${topic}`
      workerProperties[`${topic}.storage.replication.factor`] = '1'
    }
    workerProperties['group.id'] = 'rest'
  } else {
    workerProperties['offset.storage.file.filename'] ??= join(directory, 'offsets')
  }
  return startOurWorker(kind, workerProperties)
}

describe.each([
  ['a worker that is alone', 'standalone', 1],
  ['a worker of a group', 'distributed', 1],
  // A follower forwards requests that need the leader, or that concern work running there.
  ['a worker that another one leads', 'distributed', 2],
] as const)('the REST API of %s', (what, kind, workers) => {
  const vectors = JSON.parse(
    readFileSync(new URL(`../vectors/connect-rest-${kind}.json`, import.meta.url), 'utf8'),
  ) as Readonly<Record<string, readonly (NormalizedResponse | null)[]>>
  const files = join(directory, what)
  const group: Asked[] = []

  beforeAll(async () => {
    mkdirSync(files)
    writeFileSync(join(files, 'in.txt'), 'one\ntwo\nsix\n')
    const cluster = await newCluster()
    while (group.length < workers) group.push(await start(kind, cluster))
    if (workers > 1) expect(group.at(-1)!.herder!.isLeader).toBe(false)
  })

  afterAll(() => Promise.all(group.map((worker) => worker.stop())))

  it.each(Object.keys(CASES))('answers as Apache Kafka does: %s', async (testCase) => {
    const [url, ...others] = group.map((worker) => worker.url!).toReversed()
    const place: Place = { url: url!, others, directory: files, topic: 'rest-calls' }
    const expected: Record<string, unknown> = {}
    const seen: Record<string, unknown> = {}
    for (const [at, call] of callsFor(testCase, kind).entries()) {
      const answer = brief(tidy(await play(place, call), place))
      if (exceptionFor(call, kind) !== undefined) continue
      const name = `${at} ${textOf(call)}`
      expected[name] = vectors[testCase]![at]
      seen[name] = answer
    }
    expect(seen).toEqual(expected)
  })
})

describe('the listeners of a worker', () => {
  it('serve the logger routes, and only those, on the admin listeners', async () => {
    const port = await findFreePort()
    const worker = await start('standalone', await newCluster(), {
      'admin.listeners': `http://127.0.0.1:${port}`,
      'offset.storage.file.filename': join(directory, 'other-offsets'),
    })
    const status = async (url: string): Promise<number> => (await fetch(url)).status
    expect([
      await status(`${worker.url}admin/loggers`),
      await status(`http://127.0.0.1:${port}/admin/loggers`),
      await status(`http://127.0.0.1:${port}/connectors`),
    ]).toEqual([404, 200, 404])
    const listeners = worker.url!.slice(0, -1)
    await expect(start('standalone', clusters.at(-1)!, { listeners })).rejects.toThrow(
      `listeners: cannot listen on ${listeners}: port ${new URL(listeners).port} is in use`,
    )
    await worker.stop()
  })
})
