import type {
  Properties,
  SourceConnectorPlugin,
  SourceRecord,
  SourceTaskContext,
} from '../../../connect/api/plugin-types.ts'
import { parseDistributedConfig } from '../../../connect/config/worker-config.ts'
import { ConnectError } from '../../../connect/api/errors.ts'
import { DistributedHerder } from '../../../connect/herder/distributed/distributed-herder.ts'
import type { InterWorkerClient } from '../../../connect/herder/distributed/inter-worker-client.ts'
import {
  signatureOf,
  type RequestSigner,
} from '../../../connect/herder/distributed/request-signing.ts'
import type { RequestSignature } from '../../../connect/herder/herder.ts'
import { Loggers } from '../../../connect/common/loggers.ts'
import { builtinPlugins } from '../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../connect/plugins/plugins.ts'
import { causesOf } from '../../../connect/runtime/errors/failure-trace.ts'
import { kafkaClients } from '../../../connect/runtime/kafka-clients.ts'
import { within } from '../../../src/client/topic-log/deadline.ts'
import { createGroupStores, type GroupStores } from '../../../connect/store/group-stores.ts'
import { taskName } from '../../../connect/common/task-id.ts'
import { createWorkerLogger, type WorkerEvent } from '../../../connect/common/worker-event.ts'
import { ConfigDef } from '../../../src/base/config-def.ts'
import type { ClientPorts } from '../../../src/client/index.ts'
import type { Clock } from '../../../src/ports/clock.ts'
import { Redactor } from '../../../src/base/redaction.ts'

const COUNTING_SOURCE = 'test.CountingSourceConnector'
/** The timeout for requests between workers. */
const ANSWER_MS = 5000
const STRING_CONVERTER = 'org.apache.kafka.connect.storage.StringConverter'

/** One run of a task on a worker. `endMs` is null while it is running. */
export interface TaskRun {
  readonly worker: string
  readonly task: string
  readonly generation: number
  readonly properties: Properties
  endMs: number | null
}

export interface TestWorker {
  readonly name: string
  readonly herder: DistributedHerder
  readonly stores: GroupStores
  readonly events: WorkerEvent[]
}

/** An in-process group of workers. They call each other directly instead of through REST. */
export class ConnectWorkers {
  readonly workers = new Map<string, TestWorker>()
  /** Every task that ran anywhere. */
  readonly runs: TaskRun[] = []
  /** The workers that the others cannot reach. */
  readonly unreachable = new Set<string>()
  readonly #settings: Properties
  readonly #stores: GroupStores[] = []

  constructor(settings: Properties) {
    this.#settings = settings
  }

  /** Creates a worker without starting it. */
  create(name: string, ports: ClientPorts, own: Properties = {}): TestWorker {
    const events: WorkerEvent[] = []
    const emit = (event: WorkerEvent): void => void events.push(event)
    const properties = { ...workerProperties(), ...this.#settings, ...own }
    const worker = parseDistributedConfig(properties, createWorkerLogger(emit, null))
    const stores = createGroupStores(worker, ports, createWorkerLogger(emit, null))
    const { configs, statuses, offsets, group } = stores
    const herder: DistributedHerder = new DistributedHerder({
      worker,
      plugins: new Plugins([...builtinPlugins, this.#countingSource(name, ports)]),
      clients: kafkaClients(ports),
      offsets,
      configs,
      statuses,
      group,
      loggers: new Loggers(ports.clock),
      clock: ports.clock,
      random: ports.random,
      emit,
      traceOf: causesOf,
      redactor: new Redactor(),
      workerId: `${name}:8083`,
      url: urlOf(name),
      ports,
      client: this.#client(ports.clock),
    })
    const made = { name, herder, stores, events }
    this.workers.set(urlOf(name), made)
    this.#stores.push(stores)
    return made
  }

  /** Stops the remaining workers, and closes the stores of every worker that was created. */
  async stop(): Promise<void> {
    await Promise.all([...this.workers.values()].map(({ herder }) => herder.stop()))
    await Promise.all(this.#stores.map((stores) => stores.close()))
  }

  /** Workers that run each task now, by task name. */
  get owners(): ReadonlyMap<string, readonly string[]> {
    const owners = new Map<string, string[]>()
    for (const { task, worker, endMs } of this.runs) {
      if (endMs === null) owners.set(task, [...(owners.get(task) ?? []), worker])
    }
    return new Map([...owners].toSorted(([a], [b]) => (a < b ? -1 : 1)))
  }

  /** How many tasks each worker runs now. */
  get loads(): Readonly<Record<string, number>> {
    const loads: Record<string, number> = {}
    for (const worker of [...this.owners.values()].flat()) loads[worker] = (loads[worker] ?? 0) + 1
    return loads
  }

  /** Kills a worker without a clean shutdown. */
  kill(name: string, atMs: number): void {
    this.unreachable.add(name)
    this.workers.delete(urlOf(name))
    for (const run of this.runs) if (run.worker === name) run.endMs ??= atMs
  }

  #client(clock: Clock): InterWorkerClient {
    const to = (url: string): DistributedHerder => {
      const found = this.workers.get(url)
      if (found !== undefined && !this.unreachable.has(found.name)) return found.herder
      throw new ConnectError(`nobody answers at ${url}`)
    }
    return {
      putTaskConfigs: async (url, name, configs, signer) => {
        const body = Buffer.from(JSON.stringify(configs))
        const answer = to(url).putTaskConfigs(name, configs, signed(body, signer))
        await within(clock, ANSWER_MS, 'an answer', answer)
      },
      fenceZombies: async (url, name, signer) => {
        const answer = to(url).fenceZombies(name, signed(Buffer.alloc(0), signer))
        await within(clock, ANSWER_MS, 'an answer', answer)
      },
    }
  }

  #countingSource(worker: string, { clock }: ClientPorts): SourceConnectorPlugin {
    return {
      kind: 'source',
      className: COUNTING_SOURCE,
      version: '1',
      config: new ConfigDef([]),
      create: () => {
        let properties: Properties = {}
        return {
          start: (given) => {
            properties = given
          },
          taskConfigs: () =>
            Array.from({ length: Number(properties.tasks ?? '1') }, (_, task) => ({
              ...properties,
              task: String(task),
            })),
        }
      },
      createTask: () => {
        let run: TaskRun | null = null
        let context: SourceTaskContext | null = null
        let next = 0
        return {
          start: (properties, given) => {
            context = given
            const stored = context.offset({ task: context.task })?.count
            next = typeof stored === 'number' ? stored + 1 : 0
            const task = taskName({ connector: context.connector, task: context.task })
            const herder = this.workers.get(urlOf(worker))!.herder
            run = { worker, task, generation: herder.groupGeneration, properties, endMs: null }
            this.runs.push(run)
          },
          poll: async (): Promise<readonly SourceRecord[]> => {
            await context!.sleep(200)
            if (run!.properties.hangs === 'true') await new Promise(() => undefined)
            if (run!.properties.topic === undefined) return []
            const record = {
              topic: run!.properties.topic,
              kafkaPartition: 0,
              keySchema: null,
              key: run!.task,
              valueSchema: null,
              value: String(next),
              timestampMs: null,
              headers: [],
              sourcePartition: { task: context!.task },
              sourceOffset: { count: next },
            }
            next += 1
            return [record]
          },
          stop: () => {
            run!.endMs = clock.monoMs()
          },
        }
      },
    }
  }
}

/** The config of a connector whose tasks are idle unless a topic is set. */
export function countingSource(name: string, tasks: number, more: Properties = {}): Properties {
  return {
    name,
    'connector.class': COUNTING_SOURCE,
    'tasks.max': String(Math.max(1, tasks)),
    tasks: String(tasks),
    ...more,
  }
}

function urlOf(name: string): string {
  return `http://${name}:8083/`
}

function signed(body: Buffer, signer: RequestSigner | null): RequestSignature {
  const signature = signer === null ? null : signatureOf(signer, body)
  return { body, algorithm: signer?.algorithm ?? null, signature }
}

function workerProperties(): Properties {
  return {
    'group.id': 'workers',
    'config.storage.topic': 'connect-configs',
    'offset.storage.topic': 'connect-offsets',
    'status.storage.topic': 'connect-status',
    'config.storage.replication.factor': '1',
    'offset.storage.replication.factor': '1',
    'status.storage.replication.factor': '1',
    'offset.storage.partitions': '2',
    'status.storage.partitions': '2',
    'key.converter': STRING_CONVERTER,
    'value.converter': STRING_CONVERTER,
    'heartbeat.interval.ms': '100',
    'session.timeout.ms': '6000',
    'scheduled.rebalance.max.delay.ms': '2000',
    'offset.flush.interval.ms': '200',
  }
}
