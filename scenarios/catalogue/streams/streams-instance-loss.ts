import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defineScenario, type Cluster, type Hook } from '../../chaos/index.ts'
import { until } from '../../../src/real/until.ts'
import {
  KafkaStreams,
  StreamsBuilder,
  TimeWindows,
  type Topology,
} from '../../../platform/streams/index.ts'
import { judgedBy } from '../lib/program-checks.ts'
import { CHECKS, INSTANCE_LOSS_CHECKS, instanceLossFigures } from './window-count-checks.ts'
import type { InstanceLossEvidence } from './window-count-checks.ts'

const APPLICATION_ID = 'click-count'
const INPUT = 'clicks'
const OUTPUT = 'counts'
const PARTITIONS = 4
const PAGES = Array.from({ length: 8 }, (_, index) => ({
  key: `page-${index}`,
  partition: index % PARTITIONS,
}))
const WINDOW_MS = 60_000
const TIMEOUT = { timeoutMs: 30_000 }
/** The survivor needs the session to expire, and the open transaction to time out. */
const FAILURE_DETECTION = {
  'session.timeout.ms': 2000,
  'heartbeat.interval.ms': 200,
  'transaction.timeout.ms': 2000,
}

type Defect = 'at-least-once' | 'no-changelog'

class ClickCounters {
  evidence?: InstanceLossEvidence
  readonly #k: Cluster
  readonly #log: (text: string) => void
  readonly #directory: string
  readonly #isExactlyOnce: boolean
  readonly #victim: KafkaStreams
  readonly #survivor: KafkaStreams
  readonly #sent: string[] = []
  /** Event time starts three windows ago, so that no timestamp is in the future. */
  readonly #originMs = (Math.floor(Date.now() / WINDOW_MS) - 3) * WINDOW_MS
  #uncommittedResults = 0
  #restoredRecords = 0

  constructor(k: Cluster, log: (text: string) => void, directory: string, defect?: Defect) {
    this.#k = k
    this.#log = log
    this.#directory = directory
    this.#isExactlyOnce = defect !== 'at-least-once'
    this.#victim = this.#createInstance('A', defect)
    this.#survivor = this.#createInstance('B', defect)
  }

  async start(): Promise<void> {
    await Promise.all([this.#victim.start(), this.#survivor.start()])
  }

  async openWindow(): Promise<void> {
    await until({ what: 'the instances to share the tasks', ...TIMEOUT }, () =>
      [this.#victim, this.#survivor].every((instance) => isRunning(instance, PARTITIONS / 2)),
    )
    const guarantee = this.#isExactlyOnce ? 'exactly_once_v2' : 'at_least_once'
    this.#log(`Two instances count clicks per page and minute with ${guarantee}`)
    this.#log(`A runs ${tasksOf(this.#victim)}, and B runs ${tasksOf(this.#survivor)}`)
    await this.#click(0, 80)
    await this.#k.until.lag(APPLICATION_ID, 0, TIMEOUT)
    this.#log('The clicks up to 1:20 are counted and committed; window 1:00-2:00 is open')
  }

  async loseInstance(): Promise<void> {
    this.#uncommittedResults = await this.#killDuringCommit()
    await this.#takeOver()
  }

  async finish(): Promise<void> {
    await this.#click(90, 180)
    await this.#k.until.lag(APPLICATION_ID, 0, TIMEOUT)
    this.#log('Instance B has counted the clicks up to 3:00')
    await this.#survivor.close()
    // The coordinator writes the markers of the last transaction after it responds to EndTxn.
    await until({ what: 'the transactions to complete', ...TIMEOUT }, async () => {
      const transactions = await this.#k.admin.transactions.list()
      return transactions.every(({ state }) => !/^(Ongoing|Prepare)/.test(state))
    })
    const committed = await this.#k.read(OUTPUT, TIMEOUT)
    const counts = new Map(committed.map(({ key, value }) => [String(key), Number(value)]))
    this.evidence = {
      sent: this.#sent,
      counted: [...counts].flatMap(([name, length]) => Array.from({ length }, () => name)),
      uncommittedResults: this.#uncommittedResults,
      abortedResults: (await this.#countWritten()) - committed.length,
      restoredRecords: this.#restoredRecords,
    }
  }

  async kill(): Promise<void> {
    this.#victim.kill()
    this.#survivor.kill()
    await rm(this.#directory, { recursive: true, force: true })
  }

  #createInstance(name: string, defect?: Defect): KafkaStreams {
    const log = (message: string): void => this.#log(`Instance ${name}: ${message}`)
    return new KafkaStreams(this.#topology(defect !== 'no-changelog'), {
      applicationId: APPLICATION_ID,
      bootstrapServers: this.#k.bootstrapServers,
      clientId: `instance-${name}`,
      processingGuarantee: this.#isExactlyOnce ? 'exactly_once_v2' : 'at_least_once',
      commitIntervalMs: 100,
      stateDir: join(this.#directory, name),
      properties: FAILURE_DETECTION,
      logger: { warn: log, error: log },
    })
  }

  #topology(logging: boolean): Topology {
    const builder = new StreamsBuilder()
    builder
      .stream(INPUT)
      .groupByKey()
      .windowedBy(TimeWindows.of({ sizeMs: WINDOW_MS }))
      .count({ materialized: { name: 'counts', logging } })
      .toStream()
      .map(({ key, window }, count) => [this.#nameOfCount(key, window.startMs), String(count)])
      .to(OUTPUT)
    return builder.build()
  }

  #nameOfCount(page: string, timestampMs: number): string {
    return `${page}@${Math.floor((timestampMs - this.#originMs) / WINDOW_MS)}:00`
  }

  /** Sends one click per page for each second of event time. */
  async #click(fromSeconds: number, toSeconds: number): Promise<void> {
    const clicks = []
    for (let second = fromSeconds; second < toSeconds; second += 1) {
      const timestampMs = this.#originMs + second * 1000
      for (const { key, partition } of PAGES) {
        clicks.push({ key, value: 'click', partition, timestampMs })
        this.#sent.push(this.#nameOfCount(key, timestampMs))
      }
    }
    await this.#k.produce(INPUT, clicks)
  }

  /**
   * Drops the request that would complete the victim's next commit, so that its results and
   * changelog records are written but its offsets are not. Returns the number of those results.
   */
  async #killDuringCommit(): Promise<number> {
    const api = this.#isExactlyOnce ? 'EndTxn' : 'OffsetCommit'
    const clientId = /^instance-A/
    const fault = this.#k.fault({ api, clientId, silence: true, times: Infinity })
    const inputs = this.#victim.localTasks().flatMap(({ partitions }) => partitions)
    const pages = PAGES.filter((page) =>
      inputs.some(({ partition }) => partition === page.partition),
    )
    const isFromVictim = (key: string | null): boolean =>
      pages.some((page) => key?.startsWith(`${page.key}@`))
    const before = await this.#countWritten(isFromVictim)
    await this.#click(80, 90)
    await until({ what: 'instance A to commit', ...TIMEOUT }, () => fault.hits > 0)
    this.#victim.kill()
    this.#log(`Instance A is killed at 1:30, before its ${api} request arrives`)
    return (await this.#countWritten(isFromVictim)) - before
  }

  async #takeOver(): Promise<void> {
    this.#survivor.on('restored', ({ taskId, records }) => {
      this.#restoredRecords += records
      this.#log(`Instance B restored task ${taskId} from ${records} changelog records`)
    })
    await until({ what: 'instance B to take over', ...TIMEOUT }, () =>
      isRunning(this.#survivor, PARTITIONS),
    )
    this.#log(`Instance B runs ${tasksOf(this.#survivor)}`)
  }

  /** Includes the results of open and aborted transactions. */
  async #countWritten(hasKey: (key: string | null) => boolean = () => true): Promise<number> {
    const records = await this.#k.read(OUTPUT, { isolation: 'read_uncommitted', ...TIMEOUT })
    return records.filter(({ key }) => hasKey(key)).length
  }
}

/** Two instances count clicks per page and minute, and one of them is killed in the second minute. */
export default defineScenario({
  cluster: { brokers: 1 },
  topics: { [INPUT]: { partitions: PARTITIONS }, [OUTPUT]: { partitions: PARTITIONS } },
  setup: setupWith(),
  app: (_, { state }) => state.start(),
  ready: (_, { state }) => state.openWindow(),
  faults: [
    { name: 'The next commit of instance A stalls', fault: (_, { state }) => state.loseInstance() },
  ],
  settle: (_, { state }) => state.finish(),
  ...judgedBy(INSTANCE_LOSS_CHECKS, instanceLossFigures),
  teardown: (_, { state }) => state.kill(),
  negativeControls: [
    {
      name: 'at-least-once',
      description:
        'The changelog already includes the uncommitted clicks, so they are counted twice.',
      change: { setup: setupWith('at-least-once') },
      mustFail: [CHECKS.noOvercount],
    },
    {
      name: 'no changelog',
      description:
        'The window store has no changelog, so the survivor starts its new tasks from zero.',
      change: { setup: setupWith('no-changelog') },
      mustFail: [CHECKS.noUndercount],
    },
  ],
})

function setupWith(defect?: Defect): Hook<undefined, Promise<ClickCounters>> {
  return async (k, { log }) =>
    new ClickCounters(k, log, await mkdtemp(join(tmpdir(), 'kafkette-')), defect)
}

function isRunning(instance: KafkaStreams, taskCount: number): boolean {
  return instance.state === 'RUNNING' && instance.localTasks().length === taskCount
}

function tasksOf(instance: KafkaStreams): string {
  const ids = instance.localTasks().map(({ taskId }) => taskId)
  return `the tasks ${ids.sort().join(', ')}`
}
