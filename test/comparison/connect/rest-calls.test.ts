// Goal: scripts and tools made for Kafka Connect get the same answers from our worker. Method: a worker of Apache Kafka
// and ours, each on a broker of its own, are asked the same from calls.ts, and the answers compared (same-answer.ts and
// exceptions.ts say what is left out, and why): standalone workers, groups of one, and followers in groups of two.
// `npm run compare:connect`.
// KAFKETTE_SCENE=offsets takes the scenes with that word; KAFKETTE_RECORD=1 writes down what Java said for the plain tests.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { isDeepStrictEqual } from 'node:util'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startDistributed, startStandalone } from '../../../connect/index.ts'
import { HttpInterWorkerClient, RestServer } from '../../../connect/rest/index.ts'
import { startCluster, type Cluster } from '../../../src/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { ConnectWorker } from '../../../tools/apache-kafka/connect-worker.ts'
import { findKafka } from '../find-kafka.ts'
import { callsFor, SCENES } from './calls.ts'
import { EXCEPTIONS, exceptionFor, textOf, type WorkerKind } from './exceptions.ts'
import { play, type Place } from './play.ts'
import { brief, tidy, type TidyAnswer } from './same-answer.ts'

const VECTORS = fileURLToPath(new URL('../../vectors', import.meta.url))
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const SCENE_MS = 120_000
/** Of a worker in a group. */
const GROUP = {
  'group.id': 'rest',
  'config.storage.topic': 'rest-configs',
  'offset.storage.topic': 'rest-offsets',
  'status.storage.topic': 'rest-status',
  'config.storage.replication.factor': '1',
  'offset.storage.replication.factor': '1',
  'status.storage.replication.factor': '1',
}
const kafka = await findKafka()
const root = mkdtempSync(join(tmpdir(), 'kafkette-rest-'))
const wanted = process.env['KAFKETTE_SCENE'] ?? ''
const scenes = Object.keys(SCENES).filter((scene) => scene.includes(wanted))
const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }

/** A worker of ours that can be asked. */
interface Ours {
  readonly url: string | null
  stop(): Promise<void>
}

function startOurs(kind: WorkerKind, given: Record<string, string>): Promise<Ours> {
  const workerProperties = { ...given, listeners: 'http://127.0.0.1:0' }
  const rest = new RestServer()
  if (kind === 'standalone') {
    return startStandalone({ workerProperties, connectors: [], ports, rest })
  }
  const client = new HttpInterWorkerClient(workerProperties)
  return startDistributed({ workerProperties, ports, rest, client })
}

describe.skipIf(kafka === null).each([
  ['a worker that is alone', 'standalone', 1],
  ['a worker of a group', 'distributed', 1],
  ['a worker that another one leads', 'distributed', 2],
] as const)('the REST API of %s beside that of Apache Kafka', (what, kind, workers) => {
  const clusters: Cluster[] = []
  const places: Place[] = []
  const recorded: Record<string, readonly (TidyAnswer | null)[]> = {}
  const needed = new Set<string>()
  const java: ConnectWorker[] = []
  const ours: Ours[] = []

  /** Its own cluster, so that neither finds the other's topics and groups. */
  async function propertiesFor(name: string): Promise<Record<string, string>> {
    const properties = { 'auto.create.topics.enable': true }
    const cluster = await startCluster({ brokers: 1, properties })
    clusters.push(cluster)
    const directory = join(root, what, name)
    mkdirSync(directory, { recursive: true })
    writeFileSync(join(directory, 'in.txt'), 'one\ntwo\nsix\n')
    return {
      'bootstrap.servers': cluster.bootstrapServers,
      'key.converter': JSON_CONVERTER,
      'value.converter': JSON_CONVERTER,
      'offset.flush.interval.ms': '500',
      ...(kind === 'standalone'
        ? { 'offset.storage.file.filename': join(directory, 'offsets') }
        : GROUP),
    }
  }

  beforeAll(async () => {
    const properties = await propertiesFor('java')
    const directory = join(root, what, 'java-files')
    while (java.length < workers) {
      const port = await findFreePort()
      java.push(await ConnectWorker.start({ ...kafka!, directory, kind, properties, port }))
    }
    const own = await propertiesFor('ours')
    while (ours.length < workers) ours.push(await startOurs(kind, own))
    for (const [name, group] of Object.entries({ java, ours })) {
      // The last one has found a leader.
      const [url, ...others] = group.map((worker) => worker.url!).toReversed()
      places.push({ url: url!, others, directory: join(root, what, name), topic: 'rest-calls' })
    }
  })

  afterAll(async () => {
    for (const worker of java) worker.kill()
    await Promise.all(ours.map((worker) => worker.stop()))
    for (const cluster of clusters) await cluster.stop()
    if (process.env['KAFKETTE_RECORD'] === '1' && workers === 1) {
      writeFileSync(join(VECTORS, `connect-rest-${kind}.json`), vectorsText(recorded))
    }
  })

  it.each(scenes)(
    '%s',
    async (scene) => {
      const [theirs, own] = places as [Place, Place]
      const expected: Record<string, TidyAnswer> = {}
      const seen: Record<string, TidyAnswer> = {}
      const oursStale: string[] = []
      const answers: (TidyAnswer | null)[] = []
      for (const [at, call] of callsFor(scene, kind).entries()) {
        const kafkas = tidy(await play(theirs, call), theirs)
        const kafkettes = tidy(await play(own, call), own)
        const name = `${at} ${textOf(call)}`
        const exception = exceptionFor(call, kind)
        answers.push(exception === undefined ? brief(kafkas) : null)
        if (call.staleInKafka !== undefined && JSON.stringify(kafkas).includes(call.staleInKafka)) {
          console.warn(`Apache Kafka kept a stale response to ${name}`)
          if (!JSON.stringify(kafkettes).includes(call.until!)) oursStale.push(name)
        } else if (exception === undefined) {
          expected[name] = kafkas
          seen[name] = kafkettes
        } else if (!isDeepStrictEqual(kafkas, kafkettes)) needed.add(exception.call)
      }
      recorded[scene] = answers
      expect(seen).toEqual(expected)
      expect(oursStale).toEqual([])
    },
    SCENE_MS,
  )

  it.skipIf(wanted !== '')('needs every exception that is listed', () => {
    const listed = EXCEPTIONS.filter(({ only = kind }) => only === kind)
    expect(listed.map(({ call }) => call).filter((call) => !needed.has(call))).toEqual([])
  })
})

afterAll(() => rmSync(root, { recursive: true, force: true }))

/** An answer a line, so that a change can be read. */
function vectorsText(answers: Readonly<Record<string, readonly unknown[]>>): string {
  const scenes = Object.entries(answers).map(([scene, all]) => {
    const lines = all.map((answer) => `  ${JSON.stringify(answer)}`)
    return ` ${JSON.stringify(scene)}: [\n${lines.join(',\n')}\n ]`
  })
  return `{\n${scenes.join(',\n')}\n}\n`
}
