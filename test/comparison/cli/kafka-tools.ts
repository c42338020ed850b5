import { execFile, spawn, type ChildProcessByStdio } from 'node:child_process'
import { createInterface } from 'node:readline'
import type { Readable, Writable } from 'node:stream'
import { fileURLToPath } from 'node:url'
import type { ToolOutcome } from '../../support/process/tool-run.ts'
import type { KafkaJars } from '../find-kafka.ts'

const TOOLS = 'org.apache.kafka.tools'

/** The main classes behind the scripts of Apache Kafka. */
export const KAFKA_TOOLS = {
  topics: `${TOOLS}.TopicCommand`,
  configs: 'kafka.admin.ConfigCommand',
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
} as const

export type ToolName = keyof typeof KAFKA_TOOLS

/** Those that read and write records and files, which our-data.test.ts gives ours. */
const DATA_TOOLS = {
  'console-producer': `${TOOLS}.ConsoleProducer`,
  'console-consumer': `${TOOLS}.consumer.ConsoleConsumer`,
  'dump-log': `${TOOLS}.DumpLogSegments`,
  storage: 'kafka.tools.StorageTool',
} as const
const MAIN_CLASSES = { ...KAFKA_TOOLS, ...DATA_TOOLS }

export type DataToolName = keyof typeof DATA_TOOLS

const RUNNER = fileURLToPath(new URL('ToolRunner.java', import.meta.url))
const JVM_FLAGS = [
  '-Xmx384m',
  '-XX:+UseSerialGC',
  '-XX:TieredStopAtLevel=1',
  '-Dorg.slf4j.simpleLogger.defaultLogLevel=off',
]

/** A tool that has exited leaves its client behind, so that no JVM lives for ever. */
const RUNS_PER_JVM = 50
const ALONE_TIMEOUT_MS = 100_000

interface Runner {
  readonly child: ChildProcessByStdio<Writable, Readable, null>
  runs: number
}

/** The tools of Apache Kafka, one after the other in a JVM that is replaced now and then. */
export class KafkaTools implements Disposable {
  readonly #runtime: KafkaJars
  readonly #waiting: ((answer: string) => void)[] = []
  #runner: Runner | null = null

  constructor(runtime: KafkaJars) {
    this.#runtime = runtime
  }

  /** Runs one to its end; words stand between spaces. The code is -1 when its JVM died. */
  async run(tool: ToolName | DataToolName, line: string): Promise<ToolOutcome> {
    const words = line.split(' ').filter((word) => word !== '')
    const { promise, resolve } = Promise.withResolvers<string>()
    const runner = this.#next()
    this.#waiting.push(resolve)
    runner.child.stdin.write(`${[MAIN_CLASSES[tool], ...words].join('\t')}\n`)
    const [code, out, err] = (await promise).split(' ')
    return { code: Number(code), out: textOf(out), err: textOf(err) }
  }

  /** In a JVM of its own, for a tool that reads standard input or does its last work when the JVM ends. */
  runAlone(tool: DataToolName, line: string, input = ''): Promise<ToolOutcome> {
    const { java, jars } = this.#runtime
    const words = [...JVM_FLAGS, '-cp', `${jars}/*`, MAIN_CLASSES[tool], ...line.split(' ')]
    return new Promise((resolve) => {
      const child = execFile(java, words, { timeout: ALONE_TIMEOUT_MS }, (_, out, err) => {
        resolve({ code: child.exitCode ?? -1, out, err })
      })
      child.stdin?.on('error', () => undefined).end(input)
    })
  }

  [Symbol.dispose](): void {
    this.#runner?.child.kill('SIGKILL')
    this.#runner = null
  }

  #next(): Runner {
    if (this.#runner !== null && this.#runner.runs >= RUNS_PER_JVM) this[Symbol.dispose]()
    const runner = this.#runner ?? this.#start()
    runner.runs += 1
    return runner
  }

  #start(): Runner {
    const { java, jars } = this.#runtime
    const child = spawn(java, [...JVM_FLAGS, '-cp', `${jars}/*`, RUNNER], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    const runner = { child, runs: 0 }
    let last: string | null = null
    createInterface(child.stdout).on('line', (line) => {
      if (line.startsWith('exit ')) last = line
      else this.#waiting.shift()?.(line)
    })
    child.stdin.on('error', () => undefined)
    child.once('close', (code) => {
      if (this.#runner !== runner) return
      this.#runner = null
      this.#waiting.shift()?.(last === null ? '-1' : last.replace('exit', `${code}`))
    })
    this.#runner = runner
    return runner
  }
}

/** All are, unless KAFKETTE_TOOL names some. */
export function isWanted(tool: string): boolean {
  return process.env['KAFKETTE_TOOL']?.split(',').includes(tool) ?? true
}

/** What follows the mark, in base64. */
function textOf(answer = '='): string {
  return Buffer.from(answer.slice(1), 'base64').toString()
}
