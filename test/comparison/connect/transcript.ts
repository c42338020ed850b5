// Starts Connect workers on a new cluster, runs test cases against them and returns the responses.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { startDistributed, startStandalone } from '../../../connect/index.ts'
import { HttpInterWorkerClient, RestServer } from '../../../connect/rest/index.ts'
import { mirrorPlugins } from '../../../connect/mirror/plugins.ts'
import { startCluster } from '../../../fixture/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { ConnectWorker } from '../../../fixture/launch/process/connect-worker.ts'
import type { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { callsFor } from './calls.ts'
import type { WorkerKind } from './exceptions.ts'
import { play, type Place } from './play.ts'
import { tidy, type NormalizedResponse } from './normalize-response.ts'

const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const GROUP_PROPERTIES = {
  'group.id': 'rest',
  'config.storage.topic': 'rest-configs',
  'offset.storage.topic': 'rest-offsets',
  'status.storage.topic': 'rest-status',
  'config.storage.replication.factor': '1',
  'offset.storage.replication.factor': '1',
  'status.storage.replication.factor': '1',
}

/** The responses of each case, in the order of its calls. */
export type Transcript = Record<string, readonly NormalizedResponse[]>

type StartWorker = (
  kind: WorkerKind,
  properties: Record<string, string>,
  directory: string,
) => Promise<{ readonly url: string | null; stop(): Promise<void> }>

export function startOurWorker(kind: WorkerKind, properties: Record<string, string>) {
  const workerProperties = { listeners: 'http://127.0.0.1:0', ...properties }
  const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
  const rest = new RestServer()
  if (kind === 'standalone') {
    return startStandalone({
      workerProperties,
      connectors: [],
      plugins: mirrorPlugins,
      ports,
      rest,
    })
  }
  const client = new HttpInterWorkerClient(workerProperties)
  return startDistributed({ workerProperties, plugins: mirrorPlugins, ports, rest, client })
}

export function javaWorkerStarter(kafka: ApacheKafka): StartWorker {
  return async (kind, properties, directory) => {
    const port = await findFreePort()
    const worker = await ConnectWorker.start(kafka, { directory, kind, properties, port })
    return { url: worker.url, stop: () => worker.stop('SIGKILL') }
  }
}

/** Sends every call to the last worker that started, which is a follower if there are several. */
export async function playCases(
  startWorker: StartWorker,
  kind: WorkerKind,
  workers: number,
  testCases: readonly string[],
): Promise<Transcript> {
  await using cleanup = new AsyncDisposableStack()
  const directory = mkdtempSync(join(tmpdir(), 'kafkette-rest-'))
  cleanup.defer(() => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }))
  writeFileSync(join(directory, 'in.txt'), 'one\ntwo\nsix\n')
  writeFileSync(join(directory, 'secrets'), 'word=hunter2\nnumber=7\n')
  const cluster = cleanup.use(
    await startCluster({ brokers: 1, properties: { 'auto.create.topics.enable': true } }),
  )
  const properties = {
    'bootstrap.servers': cluster.bootstrapServers,
    'key.converter': JSON_CONVERTER,
    'value.converter': JSON_CONVERTER,
    'offset.flush.interval.ms': '500',
    'config.providers': 'file',
    'config.providers.file.class': 'org.apache.kafka.common.config.provider.FileConfigProvider',
    ...(kind === 'standalone'
      ? { 'offset.storage.file.filename': join(directory, 'offsets') }
      : GROUP_PROPERTIES),
  }
  const urls: string[] = []
  while (urls.length < workers) {
    const worker = await startWorker(kind, properties, directory)
    cleanup.defer(() => worker.stop())
    urls.unshift(worker.url!)
  }
  const place: Place = { url: urls[0]!, others: urls.slice(1), directory, topic: 'rest-calls' }
  const transcript: Transcript = {}
  for (const testCase of testCases) {
    const answers: NormalizedResponse[] = []
    for (const call of callsFor(testCase, kind)) answers.push(tidy(await play(place, call), place))
    transcript[testCase] = answers
  }
  return transcript
}
