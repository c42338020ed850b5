// Checks that a Java worker and a Kafkette worker can form one Connect group: either can be the
// leader, and each reads what the other wrote. Skipped without Java and Maven.
import { appendFileSync, existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startDistributed, type DistributedWorker } from '../../../connect/index.ts'
import { HttpInterWorkerClient, RestServer } from '../../../connect/rest/index.ts'
import { until } from '../../../src/real/until.ts'
import { createClient } from '../../../src/client/index.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { findFreePort } from '../../../src/real/free-port.ts'
import { NodeClock } from '../../../src/real/node-clock.ts'
import { NodeNetwork } from '../../../src/real/node-network.ts'
import { NodeRandom } from '../../../src/real/node-random.ts'
import { ConnectWorker } from '../../../fixture/launch/process/connect-worker.ts'
import { findKafka } from '../find-kafka.ts'
import { play } from './play.ts'

const FILE = 'org.apache.kafka.connect.file.FileStream'
const kafka = await findKafka()
const ports = { clock: new NodeClock(), network: new NodeNetwork(), random: new NodeRandom() }
let root = ''
let exactlyOnce = 'disabled'
const events: string[] = []
let cluster: Cluster
let java: ConnectWorker | undefined
let ours: DistributedWorker | undefined

function properties(): Record<string, string> {
  const converter = 'org.apache.kafka.connect.json.JsonConverter'
  return {
    'bootstrap.servers': cluster.bootstrapServers,
    'group.id': 'mixed',
    'key.converter': converter,
    'value.converter': converter,
    'config.storage.topic': 'mixed-configs',
    'offset.storage.topic': 'mixed-offsets',
    'status.storage.topic': 'mixed-status',
    'config.storage.replication.factor': '1',
    'offset.storage.replication.factor': '1',
    'status.storage.replication.factor': '1',
    'heartbeat.interval.ms': '500',
    'exactly.once.source.support': exactlyOnce,
    'scheduled.rebalance.max.delay.ms': '3000',
    'offset.flush.interval.ms': '500',
    // Scanning the jars would take most of a Java worker's startup time.
    'plugin.discovery': 'service_load',
  }
}

async function startJava(): Promise<ConnectWorker> {
  return await ConnectWorker.start(kafka!, {
    directory: join(root, 'java'),
    kind: 'distributed',
    properties: properties(),
    port: await findFreePort(),
  })
}

async function startOurs(): Promise<DistributedWorker> {
  return await startDistributed({
    workerProperties: { ...properties(), listeners: 'http://127.0.0.1:0' },
    ports,
    rest: new RestServer(),
    client: new HttpInterWorkerClient({}),
    onEvent: ({ message }) => events.push(message),
  })
}

type Side = 'java' | 'ours'

async function ask<T>(side: Side, method: string, path: string, body?: unknown): Promise<T> {
  const url = side === 'java' ? java!.url : ours!.url.replace(/\/$/, '')
  const place = { url, directory: root, topic: '' }
  const { status, body: text } = await play(place, { method, path, body })
  if (status >= 300) throw new Error(`${side} ${method} ${path}: ${status} ${text}`)
  return (text === '' ? null : JSON.parse(text)) as T
}

const pathOf = (name: string): string => join(root, name)
const state = (): string => `${events.slice(-8).join('; ')}; java: ${java?.output.slice(-1500)}`

function source(name: string): Record<string, string> {
  return {
    name,
    'connector.class': `${FILE}SourceConnector`,
    file: pathOf(`${name}.txt`),
    topic: name,
  }
}

function sink(name: string, topic: string): Record<string, string> {
  const file = pathOf(`${name}.txt`)
  return { name, 'connector.class': `${FILE}SinkConnector`, file, topics: topic }
}

/** Waits until every task is running, and returns the workers that have tasks. */
async function whenRunning(
  names: readonly string[],
  workers: number,
): Promise<ReadonlySet<string>> {
  let owners = new Set<string>()
  await until({ what: `${names.join()} on ${workers} workers`, timeoutMs: 60_000, state }, () => {
    const reports = names.flatMap((name) => {
      try {
        return [ours!.herder.report(name)]
      } catch {
        return []
      }
    })
    const parts = reports.flatMap(({ connector, tasks }) => [connector, ...tasks])
    owners = new Set(parts.map(({ workerId }) => workerId))
    return (
      reports.length === names.length &&
      reports.every(({ tasks }) => tasks.length === 1) &&
      parts.every((part) => part.state === 'RUNNING') &&
      owners.size === workers
    )
  })
  return owners
}

function stateOf(name: string): string | null {
  try {
    return ours!.herder.report(name).connector.state
  } catch {
    return null
  }
}

/** Waits until both workers' REST APIs report the same for these connectors. */
async function whenAgreed(names: readonly string[]): Promise<void> {
  for (const name of names) {
    for (const path of [`/connectors/${name}`, `/connectors/${name}/status`]) {
      await until({ what: `agreement on ${path}`, timeoutMs: 10_000, state }, async () => {
        const [theirs, own] = [await ask('java', 'GET', path), await ask('ours', 'GET', path)]
        return JSON.stringify(sorted(theirs)) === JSON.stringify(sorted(own))
      })
    }
  }
}

function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted)
  if (typeof value !== 'object' || value === null) return value
  const entries = Object.entries(value).map(([name, each]) => [name, sorted(each)] as const)
  return Object.fromEntries(entries.toSorted(([a], [b]) => (a < b ? -1 : 1)))
}

async function whenCopied(from: string, to: string, line: string): Promise<void> {
  appendFileSync(pathOf(`${from}.txt`), `${line}\n`)
  const read = (): string => (existsSync(pathOf(to)) ? readFileSync(pathOf(to), 'utf8') : '')
  await until({ what: line, timeoutMs: 40_000, state }, () => read().endsWith(`${line}\n`))
}

describe.skipIf(kafka === null).each(['disabled', 'enabled'])(
  'a Java worker and ours in one group, exactly-once sources %s',
  (support) => {
    beforeAll(async () => {
      exactlyOnce = support
      root = mkdtempSync(join(tmpdir(), 'kafkette-mixed-'))
      cluster = await startCluster({ properties: { 'group.initial.rebalance.delay.ms': '0' } })
      const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
      const topics = ['in1', 'in2', 'in3', 'in4', 'in5']
      await client.admin().createTopics(topics.map((name) => ({ name, partitions: 1 })))
      await client.close()
    })
    afterAll(async () => {
      await ours?.stop()
      await java?.stop('SIGTERM', 20_000)
      await cluster.stop()
      rmSync(root, { recursive: true })
    })

    it('share the work while the Java worker leads', async () => {
      java = await startJava()
      for (const name of ['in1', 'in2']) appendFileSync(pathOf(`${name}.txt`), '')
      await ask('java', 'PUT', '/connectors/in1/config', source('in1'))
      await ask('java', 'PUT', '/connectors/out1/config', sink('out1', 'in1'))
      ours = await startOurs()
      expect(ours.herder.isLeader).toBe(false)
      // Our worker forwards these requests, and signs the task configs that it generates.
      await ask('ours', 'PUT', '/connectors/in2/config', source('in2'))
      await ask('ours', 'PUT', '/connectors/out2/config', sink('out2', 'in2'))
      const names = ['in1', 'in2', 'out1', 'out2']
      expect((await whenRunning(names, 2)).size).toBe(2)
      expect([...ours.herder.connectors()].toSorted()).toEqual(names)
      await whenCopied('in1', 'out1.txt', 'one')
      await whenCopied('in2', 'out2.txt', 'two')
      await whenAgreed(names)
    })

    it('go on where the other stopped: ours takes over, with the offsets of the Java worker', async () => {
      await java!.stop('SIGTERM', 20_000)
      await whenRunning(['in1', 'in2', 'out1', 'out2'], 1)
      await whenCopied('in1', 'out1.txt', 'three')
      await whenCopied('in2', 'out2.txt', 'four')
      expect(readFileSync(pathOf('out1.txt'), 'utf8')).toBe('one\nthree\n')
      expect(readFileSync(pathOf('out2.txt'), 'utf8')).toBe('two\nfour\n')
    })

    it('share the work while ours leads', async () => {
      expect(ours!.herder.isLeader).toBe(true)
      java = await startJava()
      await whenRunning(['in1', 'in2', 'out1', 'out2'], 2)
      for (const name of ['in3', 'in4', 'in5']) {
        appendFileSync(pathOf(`${name}.txt`), '')
        // The Java worker forwards these requests, and signs with our worker's session key.
        await ask('java', 'PUT', `/connectors/${name}/config`, source(name))
      }
      const names = ['in1', 'in2', 'in3', 'in4', 'in5', 'out1', 'out2']
      await whenRunning(names, 2)
      await whenAgreed(names)
      await whenCopied('in1', 'out1.txt', 'five')
      await whenCopied('in2', 'out2.txt', 'six')
      await ask('java', 'PUT', '/connectors/in5/pause')
      await until({ what: 'in5 PAUSED', timeoutMs: 10_000, state }, () => {
        const { connector, tasks } = ours!.herder.report('in5')
        return connector.state === 'PAUSED' && tasks[0]?.state === 'PAUSED'
      })
    })

    it('pass requests on to whoever can carry them out', async () => {
      const names = ['in1', 'in2', 'out1', 'out2']
      for (const side of ['java', 'ours'] as const) {
        for (const name of names) {
          await ask(side, 'POST', `/connectors/${name}/restart`)
          await ask(side, 'POST', `/connectors/${name}/tasks/0/restart`)
        }
        await whenRunning(names, 2)
        await ask(side, 'POST', '/connectors/in1/restart?includeTasks=true')
        await whenRunning(names, 2)
      }
      const partition = { filename: pathOf('in1.txt') }
      const offsets = { offsets: [{ partition, offset: { position: 0 } }] }
      await ask('java', 'PUT', '/connectors/in1/stop')
      await ask('ours', 'PATCH', '/connectors/in1/offsets', offsets)
      // Java's worker can briefly return the offsets from before a change.
      const javaOffsets = (): Promise<unknown> => ask('java', 'GET', '/connectors/in1/offsets')
      await expect.poll(javaOffsets, { timeout: 10_000 }).toEqual(offsets)
      await ask('ours', 'DELETE', '/connectors/in1/offsets')
      await expect.poll(javaOffsets, { timeout: 10_000 }).toEqual({ offsets: [] })
      await ask('ours', 'PUT', '/connectors/in1/resume')
      await whenRunning(names, 2)
      await ask('java', 'DELETE', '/connectors/in2')
      await until({ what: 'in2 gone', timeoutMs: 10_000, state }, () => {
        return !ours!.herder.connectors().includes('in2') && stateOf('in2') === null
      })
    })

    it('say the same of connectors whose class a worker does not have', async () => {
      const client = createClient({ bootstrapServers: cluster.bootstrapServers, ports })
      // With four connectors, each worker gets at least one.
      const names = ['lost1', 'lost2', 'lost3', 'lost4']
      for (const name of names) {
        const value = {
          properties: { name, 'connector.class': 'org.example.Lost', 'tasks.max': '1' },
        }
        const record = { key: `connector-${name}`, value: JSON.stringify(value) }
        await client.producer().send({ topic: 'mixed-configs', ...record })
      }
      await client.close()
      await until({ what: 'all FAILED', timeoutMs: 30_000, state }, () =>
        names.every(
          (name) => ours!.herder.connectors().includes(name) && stateOf(name) === 'FAILED',
        ),
      )
      const traces = names.map((name) => ours!.herder.report(name).connector)
      expect(new Set(traces.map(({ workerId }) => workerId)).size).toBe(2)
      const said = traces.map(({ trace }) => trace!.split(', available connectors')[0])
      expect(new Set(said).size).toBe(1)
      await whenAgreed(names)
      for (const side of ['java', 'ours'] as const) {
        expect(await ask(side, 'GET', '/connectors/lost1')).toMatchObject({
          type: 'unknown',
          tasks: [],
        })
      }
    })
  },
)
