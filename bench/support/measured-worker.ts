import { ConnectWorker, type Distribution } from '../../fixture/launch/index.ts'
import { HOST, type Properties } from '../../fixture/launch/process/properties.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { findFreePort } from '../../src/real/free-port.ts'

const POLL_MS = 5
export const STRING_CONVERTER = 'org.apache.kafka.connect.storage.StringConverter'

/** Starts a distributed worker with its own internal topics, and times its startup. */
export async function startWorker(
  distribution: Distribution,
  directory: string,
  bootstrapServers: string,
  group: string,
  more: Properties = {},
): Promise<{ readonly worker: ConnectWorker; readonly readyMs: number }> {
  const properties = {
    'bootstrap.servers': bootstrapServers,
    'group.id': group,
    'key.converter': STRING_CONVERTER,
    'value.converter': STRING_CONVERTER,
    'config.storage.topic': `${group}-configs`,
    'offset.storage.topic': `${group}-offsets`,
    'status.storage.topic': `${group}-status`,
    'config.storage.replication.factor': '1',
    'offset.storage.replication.factor': '1',
    'status.storage.replication.factor': '1',
    ...more,
  }
  const options = { directory, properties, port: await findFreePort(HOST), pollMs: POLL_MS }
  const startMs = performance.now()
  const worker = await ConnectWorker.start(distribution, { ...options, kind: 'distributed' })
  return { worker, readyMs: performance.now() - startMs }
}

export async function putConnector(
  worker: ConnectWorker,
  name: string,
  config: Properties,
): Promise<void> {
  await callWorker(worker, 'PUT', `connectors/${name}/config`, { name, ...config })
}

/** Returns the body of the response. Rejects if its status is an error. */
export async function callWorker(
  { url }: ConnectWorker,
  method: string,
  path: string,
  body?: object,
): Promise<string> {
  const response = await fetch(`${url}/${path}`, {
    method,
    ...(body && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
  })
  if (!response.ok) throw new KafketteError('CONNECT_REST', await response.text())
  return await response.text()
}
