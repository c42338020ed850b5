import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import type { ConnectWorker, Distribution } from '../../fixture/launch/index.ts'
import type { Properties } from '../../fixture/launch/process/properties.ts'
import { debeziumPluginSettings } from '../../fixture/launch/servers/index.ts'
import type { Cluster } from '../../fixture/index.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { callWorker, startWorker } from '../support/measured-worker.ts'
import type { PairCounts } from '../support/pairs.ts'
import { cpuMs, residentMib } from '../support/process-figures.ts'

const POLL_MS = 25
const STATUS_EVERY_POLLS = 80
const JSON_CONVERTER = 'org.apache.kafka.connect.json.JsonConverter'
const CONVERTERS = {
  'key.converter': JSON_CONVERTER,
  'key.converter.schemas.enable': 'false',
  'value.converter': JSON_CONVERTER,
  'value.converter.schemas.enable': 'false',
}

export interface BenchOptions extends PairCounts {
  readonly cluster: Cluster
  readonly directory: string
  /** Kafkette, then Apache Kafka. */
  readonly distributions: readonly Distribution[]
  readonly rows: number
}

export interface RunFigures {
  /** Rows a second from the first progress to the last, so that the task's startup does not count. */
  readonly rate: number
  /** The worker's CPU time per row in the same period. */
  readonly cpuMicros: number
  readonly peakMib: number
}

/** The state that the connector benchmarks share: the cluster, unique names and workers. */
export class ConnectorBench {
  readonly options: BenchOptions
  #count = 0

  constructor(options: BenchOptions) {
    this.options = options
  }

  /** Valid as a connector, topic, table, slot, index and directory name. */
  newName(): string {
    return `run${(this.#count += 1)}`
  }

  /** Its converters are JsonConverter without schemas. */
  async startWorker(kind: 'kafkette' | 'java', jars?: 'mongodb'): Promise<ConnectWorker> {
    const { cluster, distributions } = this.options
    const distribution = distributions[kind === 'java' ? 1 : 0]
    if (distribution === undefined) throw new KafketteError('BENCH', 'Java and Maven are required')
    const group = this.newName()
    const directory = join(this.options.directory, group)
    const plugins = kind === 'java' ? await debeziumPluginSettings(directory, jars) : {}
    const more = { ...CONVERTERS, ...plugins } satisfies Properties
    return (await startWorker(distribution, directory, cluster.bootstrapServers, group, more))
      .worker
  }
}

/** Watches a connector until `progress` reaches `rows`. Rejects if its task fails. */
export async function watchRun(
  worker: ConnectWorker,
  connector: string,
  rows: number,
  progress: () => Promise<number>,
): Promise<RunFigures> {
  let first: { done: number; atMs: number; cpuMs: number } | null = null
  let peakMib = 0
  for (let poll = 1; ; poll += 1) {
    const now = { done: await progress(), atMs: performance.now(), cpuMs: cpuMs(worker.pid) }
    peakMib = Math.max(peakMib, residentMib(worker.pid))
    if (now.done > 0) first ??= now
    if (first !== null && now.done >= rows) {
      const measured = now.done - first.done
      return {
        rate: (measured / (now.atMs - first.atMs)) * 1000,
        cpuMicros: ((now.cpuMs - first.cpuMs) / measured) * 1000,
        peakMib,
      }
    }
    if (poll % STATUS_EVERY_POLLS === 0) {
      const status = await callWorker(worker, 'GET', `connectors/${connector}/status`)
      if (status.includes('"FAILED"')) throw new KafketteError('BENCH', status)
    }
    await pause(POLL_MS)
  }
}
