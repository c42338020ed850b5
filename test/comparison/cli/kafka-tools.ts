import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import type { ToolOutcome } from '../../support/process/tool-run.ts'
import type { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'

const TOOLS = 'org.apache.kafka.tools'

/** The main classes behind the scripts of Apache Kafka. */
export const KAFKA_TOOLS = {
  acls: `${TOOLS}.AclCommand`,
  topics: `${TOOLS}.TopicCommand`,
  configs: `${TOOLS}.ConfigCommand`,
  'get-offsets': `${TOOLS}.GetOffsetShell`,
  'delete-records': `${TOOLS}.DeleteRecordsCommand`,
  'log-dirs': `${TOOLS}.LogDirsCommand`,
  'reassign-partitions': `${TOOLS}.reassign.ReassignPartitionsCommand`,
  'leader-election': `${TOOLS}.LeaderElectionCommand`,
  cluster: `${TOOLS}.ClusterTool`,
  'metadata-quorum': `${TOOLS}.MetadataQuorumCommand`,
  groups: `${TOOLS}.GroupsCommand`,
  features: `${TOOLS}.FeatureCommand`,
  'client-metrics': `${TOOLS}.ClientMetricsCommand`,
  'broker-api-versions': `${TOOLS}.BrokerApiVersionsCommand`,
  transactions: `${TOOLS}.TransactionsCommand`,
  'consumer-groups': `${TOOLS}.consumer.group.ConsumerGroupCommand`,
  'share-groups': `${TOOLS}.consumer.group.ShareGroupCommand`,
  'streams-groups': `${TOOLS}.streams.StreamsGroupCommand`,
} as const

export type ToolName = keyof typeof KAFKA_TOOLS

/** The tools that our-data.test.ts and verifiable.test.ts run on Kafkette's records and files. */
const DATA_TOOLS = {
  'console-producer': `${TOOLS}.ConsoleProducer`,
  'console-consumer': `${TOOLS}.consumer.ConsoleConsumer`,
  'console-share-consumer': `${TOOLS}.consumer.ConsoleShareConsumer`,
  'dump-log': `${TOOLS}.DumpLogSegments`,
  storage: 'kafka.tools.StorageTool',
  'verifiable-producer': `${TOOLS}.VerifiableProducer`,
  'verifiable-consumer': `${TOOLS}.VerifiableConsumer`,
} as const

/** The tools of perf-tools.test.ts. */
const PERF_TOOLS = {
  'producer-perf-test': `${TOOLS}.ProducerPerformance`,
  'consumer-perf-test': `${TOOLS}.ConsumerPerformance`,
  'e2e-latency': `${TOOLS}.EndToEndLatency`,
} as const
const MAIN_CLASSES = { ...KAFKA_TOOLS, ...DATA_TOOLS, ...PERF_TOOLS }

export type DataToolName = keyof typeof DATA_TOOLS
export type PerfToolName = keyof typeof PERF_TOOLS

const RUNNER = fileURLToPath(new URL('ToolRunner.java', import.meta.url))

/** A tool that calls System.exit leaks its client, so the JVM is replaced periodically. */
const RUNS_PER_JVM = 50
const ALONE_TIMEOUT_MS = 100_000
/** Java 25 otherwise warns on standard error when a compression codec loads. */
const QUIET_JVM = ['--enable-native-access=ALL-UNNAMED', '--sun-misc-unsafe-memory-access=allow']

interface Runner {
  readonly jvm: LaunchedProcess
  runs: number
}

/** Runs Apache Kafka's tools sequentially in a shared JVM. */
export class KafkaTools implements Disposable {
  readonly #runtime: ApacheKafka
  readonly #waiting: ((answer: string) => void)[] = []
  #runner: Runner | null = null

  constructor(runtime: ApacheKafka) {
    this.#runtime = runtime
  }

  /** Runs a tool with space-separated arguments. The code is -1 if the JVM died. */
  async run(tool: keyof typeof MAIN_CLASSES, line: string): Promise<ToolOutcome> {
    const words = line.split(' ').filter((word) => word !== '')
    const { promise, resolve } = Promise.withResolvers<string>()
    const runner = this.#next()
    this.#waiting.push(resolve)
    runner.jvm.child.stdin.write(`${[MAIN_CLASSES[tool], ...words].join('\t')}\n`)
    const [code, out, err] = (await promise).split(' ')
    return { code: Number(code), out: textOf(out), err: textOf(err) }
  }

  /** Uses a separate JVM, for a tool that reads standard input or has a shutdown hook. */
  async runAlone(tool: DataToolName, line: string, input = ''): Promise<ToolOutcome> {
    const [java, ...command] = this.#runtime.javaCommand(MAIN_CLASSES[tool], 'off')
    const jvm = new LaunchedProcess([java, ...QUIET_JVM, ...command, ...line.split(' ')], {
      maxOutputChars: Infinity,
    })
    jvm.child.stdin.end(input)
    const { code, stdout, stderr } = await jvm.wait(ALONE_TIMEOUT_MS)
    return { code: code ?? -1, out: stdout, err: stderr }
  }

  [Symbol.dispose](): void {
    this.#runner?.jvm.kill()
    this.#runner = null
  }

  #next(): Runner {
    if (this.#runner !== null && this.#runner.runs >= RUNS_PER_JVM) this[Symbol.dispose]()
    const runner = this.#runner ?? this.#start()
    runner.runs += 1
    return runner
  }

  #start(): Runner {
    const jvm = new LaunchedProcess(this.#runtime.javaCommand(RUNNER, 'off'))
    jvm.child.stderr.pipe(process.stderr)
    const runner = { jvm, runs: 0 }
    let last: string | null = null
    createInterface(jvm.child.stdout).on('line', (line) => {
      if (line.startsWith('exit ')) last = line
      else this.#waiting.shift()?.(line)
    })
    void jvm.exited.then(({ code }) => {
      if (this.#runner !== runner) return
      this.#runner = null
      this.#waiting.shift()?.(last === null ? '-1' : last.replace('exit', `${code}`))
    })
    this.#runner = runner
    return runner
  }
}

/** KAFKETTE_TOOL selects tools by name. By default, all of them run. */
export function isWanted(tool: string): boolean {
  return process.env['KAFKETTE_TOOL']?.split(',').includes(tool) ?? true
}

/** Decodes a base64 field, which has a one-character prefix. */
function textOf(answer = '='): string {
  return Buffer.from(answer.slice(1), 'base64').toString()
}
