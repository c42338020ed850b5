import { join } from 'node:path'
import type { Distribution } from '../../fixture/launch/index.ts'
import { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import type { Properties } from '../../fixture/launch/process/properties.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { removeDirectory, temporaryDirectory } from '../../src/real/data-directory.ts'
import { KafketteError } from '../../src/base/errors.ts'
import { createClient, type Admin, type Client, type Consumer } from '../../src/client/index.ts'
import { endOffsets } from '../cluster/bench-topic.ts'
import { POLLING } from '../mirror/mirror-bench.ts'
import { createServer } from '../support/measured-server.ts'
import type { StreamsApplication } from './applications.ts'
import type { Workload } from './workloads.ts'

const PARTITIONS = 4
const SENDS_PER_FLUSH = 20_000
const POLL_MS = 100

/** A topic, and the workload that writes to it. */
export interface Source {
  readonly topic: string
  readonly workload: Workload
}

/** One application on one source. Each has its own group, topics and state directory. */
export interface Instance {
  readonly name: string
  readonly id: string
  readonly source: Source
  readonly output: string
}

/** A Kafkette broker in its own process, and the applications that run against it. */
export class StreamsBench implements AsyncDisposable {
  readonly #stack: AsyncDisposableStack
  readonly #bootstrapServers: string
  readonly #client: Client
  readonly #admin: Admin
  readonly #directory: string
  #names = 0

  private constructor(bootstrapServers: string, stack: AsyncDisposableStack) {
    this.#stack = stack
    this.#bootstrapServers = bootstrapServers
    this.#directory = stack.adopt(temporaryDirectory(), removeDirectory)
    const client = createClient({ bootstrapServers, ports: realPorts() })
    this.#client = stack.adopt(client, () => client.close())
    this.#admin = client.admin()
  }

  static async start(kafkette: Distribution): Promise<StreamsBench> {
    await using stack = new AsyncDisposableStack()
    const server = stack.use(await createServer(kafkette))
    server.launch()
    await server.untilReady()
    return new StreamsBench(server.bootstrapServers, stack.move())
  }

  async createSource(workload: Workload): Promise<Source> {
    return { topic: await this.#createTopic('input'), workload }
  }

  async createInstance({ name }: StreamsApplication, source: Source): Promise<Instance> {
    const output = await this.#createTopic('output')
    return { name, id: `app-${this.#names}`, source, output }
  }

  /** The application requests a commit each time it has made `updatesPerRun` more updates. */
  launch(
    { name, command }: StreamsApplication,
    { id, source, output }: Instance,
    updatesPerRun: number,
    properties: Properties,
  ): LaunchedProcess {
    const settings = Object.entries({
      'application.id': id,
      'bootstrap.servers': this.#bootstrapServers,
      'state.dir': join(this.#directory, id),
      ...properties,
    }).map((setting) => setting.join('='))
    const args = [source.workload.topology, source.topic, output, `${updatesPerRun}`, ...settings]
    return this.#stack.use(new LaunchedProcess([...command, ...args], { name }))
  }

  /** Appends input that causes `updates` updates of the aggregate. */
  async append({ topic, workload }: Source, updates: number): Promise<void> {
    const producer = this.#client.producer({ 'batch.size': '65536', 'linger.ms': '1000' })
    const sends: Promise<unknown>[] = []
    const flush = () => Promise.all([producer.flush(), ...sends.splice(0)])
    for (const record of workload.next(updates)) {
      if (sends.push(producer.send({ topic, ...record })) === SENDS_PER_FLUSH) await flush()
    }
    await flush()
    await producer.close()
  }

  /** Resolves when the offsets of `updates` records are committed for the aggregate's input. */
  async untilCommitted(
    instance: Instance,
    process: LaunchedProcess,
    updates: number,
  ): Promise<void> {
    const { id, source } = instance
    const topic =
      source.workload.topology === 'word-count' ? `${id}-words-repartition` : source.topic
    const isCommitted = async (): Promise<boolean> => {
      const offsets = [...(await this.#admin.groups.offsets(id)).values()]
      const own = offsets.filter((each) => each.topic === topic)
      return own.reduce((sum, { offset }) => sum + offset, 0) >= updates
    }
    await process.waitUntil(`commit ${updates} records`, isCommitted, POLLING)
  }

  /** A consumer at the start of the instance's output. */
  async readOutput({ output }: Instance): Promise<Consumer> {
    const partitions = Array.from({ length: PARTITIONS }, (_, partition) => ({
      topic: output,
      partition,
    }))
    const consumer = this.#client.consumer({ 'max.poll.records': '10000' })
    consumer.assign(partitions)
    consumer.seekToBeginning(partitions)
    for (const partition of partitions) await consumer.position(partition)
    return consumer
  }

  /** Rejects unless the last output of every key is correct. Resolves with the number of records. */
  async verify(instance: Instance): Promise<number> {
    const ends = await endOffsets(this.#admin, instance.output, PARTITIONS)
    const consumer = await this.readOutput(instance)
    const found = new Map<string, number>()
    let total = 0
    // Transaction markers have offsets too, so the end offsets do not give the number of records.
    for (const [partition, end] of ends.entries()) {
      while ((await consumer.position({ topic: instance.output, partition })) < end) {
        for (const { key, value } of await consumer.poll(POLL_MS)) {
          found.set(key!.toString('latin1'), Number(value!.readBigInt64BE()))
          total += 1
        }
      }
    }
    await consumer.close({ timeoutMs: 0 })
    const { expected } = instance.source.workload
    for (const key of found.size > expected.size ? found.keys() : expected.keys()) {
      if (found.get(key) === expected.get(key)) continue
      throw new KafketteError(
        'BENCH',
        `${instance.name} wrote ${found.get(key)} for ${JSON.stringify(key)}; expected ${expected.get(key)}`,
      )
    }
    return total
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#stack.disposeAsync()
  }

  async #createTopic(prefix: string): Promise<string> {
    const name = `${prefix}-${(this.#names += 1)}`
    await this.#admin.topics.untilBrokersKnow(
      await this.#admin.createTopics([{ name, partitions: PARTITIONS }]),
    )
    return name
  }
}
