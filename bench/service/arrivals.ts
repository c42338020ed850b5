// Records when each input has all of its outputs. It uses only the Kafka protocol and the sinks, so
// it also works on an existing cluster. The chaos runner's comparison decides what was lost.
import { OWN_CLIENT_ID, withOwnApis } from '../../fixture/internal.ts'
import { realPorts } from '../../fixture/launch/real-ports.ts'
import { headerTexts } from '../../failures/history/records/record-text.ts'
import type { DrivenRun, OutputTarget } from '../../scenarios/chaos/internal.ts'
import type { Item } from '../../scenarios/chaos/record-id.ts'
import { getOrInsert } from '../../src/base/get-or-insert.ts'
import { Consumer } from '../../src/client/index.ts'

const POLL_MS = 100
const MIN_SINK_PAUSE_MS = 10
const SCHEMA_MAGIC_BYTE = 0

/** Inputs that were written together. */
export interface Expected {
  /** By input, when its last output arrived. NaN until then, and for one that needs no output. */
  readonly doneMs: Float64Array
  outstanding: number
}

interface Input {
  readonly expected: Expected
  readonly index: number
  /** The number of output targets in which the input still lacks outputs. */
  targets: number
  lastMs: number
}

/** The outputs of one ID in one target. They can arrive before the input has been acknowledged. */
interface Outputs {
  count: number
  lastMs: number
  isDeadLetter: boolean
  wanted: number
  input: Input | null
}

export class Arrivals implements AsyncDisposable {
  /** When each input was completed, in that order. */
  readonly times: number[] = []
  /** The outputs that arrived when their input already had all that it needs. */
  repeats = 0
  outputs = 0
  /** The longest time between two reads of a sink. */
  resolutionMs = 0
  readonly #run: DrivenRun
  readonly #byTarget: ReadonlyMap<OutputTarget, Map<string, Outputs>>
  readonly #followers: Promise<void>[] = []
  #inputs = 0
  #inputsWithOutputs = 0
  #isClosed = false

  constructor(run: DrivenRun) {
    const { targets } = run.session.outputs
    this.#run = run
    this.#byTarget = new Map(targets.map((target) => [target, new Map()]))

    const sinks = targets.filter(({ isSink }) => isSink)
    for (const following of [this.#followTopics(), ...sinks.map((it) => this.#followSink(it))]) {
      this.#followers.push(following.catch((error: unknown) => run.flow.clock.abort(error)))
    }
  }

  /** How many inputs the service has handled for each completed one. It is above 1 for a filter. */
  get inputsPerCompletion(): number {
    return this.#inputs / Math.max(1, this.#inputsWithOutputs)
  }

  expect(items: readonly Item[]): Expected {
    const expected = { doneMs: new Float64Array(items.length).fill(Number.NaN), outstanding: 0 }

    for (const [index, item] of items.entries()) {
      const input = { expected, index, targets: 0, lastMs: 0 }
      const needed = [...this.#byTarget.keys()].flatMap((target) => {
        const id = target.inputId(item) ?? ''
        const wanted = target.expected(id).length
        return wanted === 0 ? [] : Object.assign(this.#outputsOf(target, id), { wanted, input })
      })

      this.#inputs += 1
      if (needed.length === 0) continue
      this.#inputsWithOutputs += 1
      input.targets = needed.length
      expected.outstanding += 1
      for (const outputs of needed) this.#completeIfDone(outputs)
    }
    return expected
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isClosed = true
    await Promise.all(this.#followers)
  }

  #outputsOf(target: OutputTarget, id: string): Outputs {
    const create = (): Outputs => {
      return { count: 0, lastMs: 0, isDeadLetter: false, wanted: Infinity, input: null }
    }
    return getOrInsert(this.#byTarget.get(target)!, id, create)
  }

  #add(target: OutputTarget, item: Item, atMs: number): void {
    for (const id of target.outputIds(item)) {
      const outputs = this.#outputsOf(target, id)
      outputs.count += 1
      outputs.lastMs = atMs
      outputs.isDeadLetter ||= target.isDeadLetter(item.topic)

      this.outputs += 1
      if (outputs.count > outputs.wanted) this.repeats += 1
      this.#completeIfDone(outputs)
    }
  }

  #completeIfDone(outputs: Outputs): void {
    const { input } = outputs
    if (input === null || (outputs.count < outputs.wanted && !outputs.isDeadLetter)) return

    outputs.input = null
    input.lastMs = Math.max(input.lastMs, outputs.lastMs)
    input.targets -= 1
    if (input.targets > 0) return

    input.expected.doneMs[input.index] = input.lastMs
    input.expected.outstanding -= 1
    this.times.push(input.lastMs)
  }

  async #followTopics(): Promise<void> {
    const { environment, session } = this.#run
    const targets = [...this.#byTarget.keys()]
    const names = (await environment.admin.listTopics())
      .map(({ name }) => name)
      .filter((name) => name !== session.feed?.topic && targets.some((it) => it.covers(name)))
    if (names.length === 0) return

    const partitions = (await environment.admin.topics.describeByMetadata(names)).flatMap(
      ({ name: topic, partitions: all }) => all.map(({ partition }) => ({ topic, partition })),
    )
    const properties = {
      ...environment.connection,
      'client.id': OWN_CLIENT_ID,
      'isolation.level': 'read_committed',
      'max.poll.records': '10000',
    }
    const consumer = new Consumer(properties, withOwnApis(realPorts()))

    try {
      consumer.assign(partitions)
      consumer.seekToBeginning(partitions)
      while (!this.#isClosed) {
        const records = await consumer.poll(POLL_MS)
        const atMs = performance.now()
        const items = records.map(({ topic, partition, offset, key, value, headers }) => {
          const content = { keyBytes: key, bytes: value, headers: headerTexts(headers) }
          return { topic, partition, offset, ...content }
        })

        for (const [topic, own] of Map.groupBy(items, (item) => item.topic)) {
          const decoded = await this.#decode(topic, own)
          for (const target of targets.filter((each) => each.covers(topic))) {
            for (const item of decoded) this.#add(target, item, atMs)
          }
        }
      }
    } finally {
      await consumer.close({ timeoutMs: 0 })
    }
  }

  async #decode(topic: string, items: readonly Item[]): Promise<readonly Item[]> {
    const hasSchema = items.some(({ keyBytes, bytes }) =>
      [keyBytes, bytes].some((part) => part?.[0] === SCHEMA_MAGIC_BYTE),
    )
    const decode = hasSchema ? await this.#run.environment.loadSchemas(topic, items) : null
    return decode === null ? items : items.map(decode)
  }

  /** A sink lists all of its rows, in any order, so only an ID's further rows are new. */
  async #followSink(target: OutputTarget): Promise<void> {
    const { session, flow } = this.#run
    let known = new Map<string, number>()

    while (!this.#isClosed) {
      const startMs = performance.now()
      const rows = await session.outputs.readSink(target)
      const atMs = performance.now()

      const counts = new Map<string, number>()
      for (const row of rows) {
        const key = `${row.keyBytes?.toString()} ${target.outputIds(row).join()}`
        const count = (counts.get(key) ?? 0) + 1
        counts.set(key, count)
        if (count > (known.get(key) ?? 0)) this.#add(target, row, atMs)
      }
      known = counts

      // A read takes CPU time from the brokers.
      await flow.clock.sleep(Math.max(MIN_SINK_PAUSE_MS, 2 * (performance.now() - startMs)))
      this.resolutionMs = Math.max(this.resolutionMs, performance.now() - startMs)
    }
  }
}
