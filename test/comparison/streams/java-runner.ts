import { existsSync, mkdtempSync, statfsSync } from 'node:fs'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import type { ApacheKafka } from '../../../fixture/launch/apache-kafka/apache-kafka.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import type { Properties } from '../../../fixture/launch/process/properties.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import type { ProducedTopics, Run, TopologySpec } from './topology-spec.ts'

export const APPLICATION_ID = 'app'
const RAM_DISK = '/dev/shm'

/** One JVM that runs TopologyRunner.java. It executes the commands in the order of the calls. */
export class JavaRunner implements AsyncDisposable {
  readonly #process: LaunchedProcess
  readonly #lines: AsyncIterator<string>
  readonly #directory = temporaryDirectory()
  readonly #stateDir = stateDirectory()
  #started = 0

  constructor(kafka: ApacheKafka, logLevel: 'warn' | 'off') {
    const source = join(import.meta.dirname, 'TopologyRunner.java')
    const [java, ...args] = kafka.javaCommand(source, logLevel)
    // A killed JVM would leave its copy of the RocksDB library in the temporary directory.
    this.#process = new LaunchedProcess([java, `-Djava.io.tmpdir=${this.#directory}`, ...args])
    this.#lines = createInterface(this.#process.child.stdout)[Symbol.asyncIterator]()
  }

  /** The most recent log messages. */
  get log(): string {
    return this.#process.stderr
  }

  async describe(spec: TopologySpec): Promise<string> {
    const result = await this.#send({ command: 'describe', ...spec })
    return (result as { description: string }).description
  }

  /** Executes a run in the TopologyTestDriver. */
  async drive(run: Run): Promise<ProducedTopics> {
    const config = {
      'application.id': APPLICATION_ID,
      'state.dir': this.#stateDir,
      'statestore.cache.max.bytes': run.cacheMaxBytes,
      '__emit.interval.ms.kstreams.windowed.aggregation__': run.emitIntervalMs,
      '__emit.interval.ms.kstreams.outer.join.spurious.results.fix__': run.emitIntervalMs,
    }
    const result = await this.#send({ command: 'drive', ...run, config })
    return (result as { topics: ProducedTopics }).topics
  }

  /** Starts KafkaStreams with an empty state directory, and resolves when it is running. */
  async start(spec: TopologySpec, properties: Properties): Promise<void> {
    const stateDir = join(this.#stateDir, `state-${(this.#started += 1)}`)
    const config = { 'application.id': APPLICATION_ID, 'state.dir': stateDir, ...properties }
    await this.#send({ command: 'start', ...spec, config })
  }

  /** Shuts KafkaStreams down cleanly. */
  async close(): Promise<void> {
    await this.#send({ command: 'close' })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#process.stop('SIGKILL')
    removeDirectory(this.#directory)
    removeDirectory(this.#stateDir)
  }

  async #send(request: object): Promise<object> {
    this.#process.child.stdin.write(`${JSON.stringify(request)}\n`)
    const line = await this.#lines.next()
    if (line.done === true) {
      await this.#process.exited
      throw this.#process.exitError()
    }
    const result = JSON.parse(line.value) as { readonly error?: string }
    if (result.error !== undefined) throw new Error(`Java failed: ${result.error}`)
    return result
  }
}

/** Prefers a RAM disk, because a run opens new stores and waits for each of their fsyncs. */
export function stateDirectory(): string {
  const { bavail = 0, bsize = 0 } = existsSync(RAM_DISK) ? statfsSync(RAM_DISK) : {}
  return bavail * bsize > 2 ** 30 ? mkdtempSync(join(RAM_DISK, 'kafkette-')) : temporaryDirectory()
}
