// A model of a service and its cluster, on virtual time. The real runner gathers its evidence.
import { numberFaults } from '../../../../scenarios/chaos/faults/describe-fault.ts'
import { Recorder } from '../../../../scenarios/chaos/history/recorder.ts'
import { NO_CONTENTS } from '../../../../scenarios/chaos/history/history.ts'
import type { Guarantee } from '../../../../scenarios/chaos/index.ts'
import type { Item } from '../../../../scenarios/chaos/record-id.ts'
import { RunClock } from '../../../../scenarios/chaos/run-clock.ts'
import { summarizeContents } from '../../../../scenarios/chaos/verdict/compare-contents.ts'
import { judge } from '../../../../scenarios/chaos/verdict/judge.ts'
import type { Rules } from '../../../../scenarios/chaos/verdict/rules.ts'
import { OutputTarget } from '../../../../scenarios/chaos/verdict/target.ts'
import { Completion } from '../../../../scenarios/chaos/watch/completion.ts'
import { topicPartitionKey } from '../../../../src/base/topic-partition.ts'
import type { Clock } from '../../../../src/ports/clock.ts'
import { SimWorld } from '../../../../src/sim/sim-world.ts'

/**
 * - `relay` writes its outputs in any order, and commits the finished ones.
 * - `inbox` stores its input and commits. A job publishes the stored records in batches.
 * - `buffer` commits at once, and writes from memory. Only a graceful stop flushes that.
 */
export type Design = 'relay' | 'inbox' | 'buffer'

/** The fault triggers the bug. `kill` is a bug only for a `buffer`. */
export type Bug =
  | 'none'
  | 'kill'
  | 'skip'
  | 'late-copy'
  | 'copy-on-start'
  | 'dead-letters'
  | 'late-stray'
  | 'hang'

export interface Model {
  readonly design: Design
  readonly bug: Bug
  readonly partitions: number
  /** Whether a second group commits every record at once. */
  readonly hasFastGroup: boolean
  /** Each step of the service, and each step of a reading, takes the next of these times. */
  readonly delaysMs: readonly number[]
  readonly pausesMs: readonly number[]
}

const NAME = 'instance 1'

class ModelService {
  readonly inputs: Item[] = []
  readonly outputs: Item[] = []
  readonly committed: number[]
  /** Whether the guarantee has really been violated. */
  isViolated = false
  readonly #model: Model
  readonly #clock: Clock
  readonly #history: Recorder
  readonly #nextDelayMs: () => number
  readonly #inbox = new Set<Item>()
  readonly #finished = new Set<Item>()
  /** The work that the process has in memory, and that a graceful stop finishes. */
  readonly #pending = new Set<() => void>()
  #bug: Bug = 'none'
  #incarnation = 0
  #isPublishing = false

  constructor(model: Model, clock: Clock, history: Recorder) {
    this.#model = model
    this.#clock = clock
    this.#history = history
    this.#nextDelayMs = cycle(model.delaysMs)
    this.committed = Array.from({ length: model.partitions }, () => 0)
    this.start()
  }

  feed(rounds: number) {
    const { partitions } = this.#model
    for (let count = rounds * partitions; count > 0; count -= 1) {
      const index = this.inputs.length
      const position = {
        topic: 'in',
        partition: index % partitions,
        offset: Math.floor(index / partitions),
      }
      const input = { ...position, keyBytes: Buffer.from(`${index}`), bytes: null, headers: {} }
      this.inputs.push(input)
      this.#receive(input)
    }
  }

  inject() {
    const { bug, design } = this.#model
    this.#bug = bug
    this.isViolated =
      bug === 'kill' ? design === 'buffer' && this.#pending.size > 0 : bug !== 'none'

    if (bug === 'late-copy') this.#hold(() => this.#write(this.inputs[0]!))
    if (bug === 'late-stray') this.#hold(() => this.#write({ ...this.inputs[0]!, keyBytes: null }))
    if (bug !== 'kill') return

    this.#pending.clear()
    this.stop()
    this.start()
  }

  stop() {
    for (const work of this.#pending) work()
    this.#pending.clear()
    this.#incarnation += 1
    this.#isPublishing = false
    this.#history.add({ kind: 'process', name: NAME, change: 'exited' })
  }

  /** A restart repairs every bug. */
  start() {
    this.#history.add({ kind: 'process', name: NAME, change: 'started' })
    if (this.#bug === 'copy-on-start') this.#hold(() => this.#write(this.inputs[0]!))
    this.#bug = 'none'

    for (const input of this.inputs) {
      if (input.offset >= this.committed[input.partition]!) this.#receive(input)
    }
    this.#publish()
  }

  #receive(input: Item) {
    const { design } = this.#model
    if (this.#bug === 'hang') return

    if (this.#bug === 'skip') this.#bug = 'none'
    else if (this.#bug === 'dead-letters') this.#write(input, 'rejected')
    else if (design === 'inbox') this.#inbox.add(input)
    else if (design === 'buffer') this.#hold(() => this.#write(input))
    else {
      return this.#hold(() => {
        this.#write(input)
        this.#commit(input)
      })
    }

    this.#commit(input)
    this.#publish()
  }

  #publish() {
    if (this.#isPublishing || this.#inbox.size === 0) return
    this.#isPublishing = true

    this.#later(() => {
      const batch = new Set(this.#inbox)
      for (const input of batch) {
        this.#later(() => {
          this.#write(input)
          this.#inbox.delete(input)
          batch.delete(input)
          this.#isPublishing = batch.size > 0
          this.#publish()
        })
      }
    })
  }

  #write(input: Item, topic = 'out') {
    this.outputs.push({ ...input, topic, partition: 0, offset: this.outputs.length })
  }

  #commit(input: Item) {
    const { partition } = input
    this.#finished.add(input)

    const own = this.inputs.filter((each) => each.partition === partition)
    const offset = own.find((each) => !this.#finished.has(each))?.offset ?? own.length
    this.committed[partition] = offset

    const outcome = { error: 'NONE', isDelivered: true, isTransactional: false }
    this.#history.add({
      kind: 'commit',
      group: 'worker',
      topic: 'in',
      partition,
      offset,
      ...outcome,
    })
  }

  #hold(work: () => void) {
    this.#pending.add(work)
    this.#later(() => this.#pending.delete(work) && work())
  }

  #later(work: () => unknown) {
    const incarnation = this.#incarnation
    this.#clock.after(
      this.#nextDelayMs(),
      'model',
      () => incarnation === this.#incarnation && work(),
    )
  }
}

export async function runModel(model: Model) {
  const world = new SimWorld({ seed: 1 })
  const time = world.node('model').ports.clock
  const clock = new RunClock(time)
  const history = new Recorder(clock, numberFaults([{ fault: 'rebalance' }]))
  const service = new ModelService(model, time, history)
  const rules = rulesOf(
    model.bug === 'kill' || model.bug === 'late-stray' ? 'at-least-once' : 'exactly-once',
  )
  const completion = completionOf(model, service, { clock, history, rules })

  const run = async () => {
    service.feed(3)
    await clock.sleep(50)

    history.enter('injecting')
    history.setOutcome(history.faults[0]!, {
      state: 'fired',
      firedMs: 50,
      endedMs: 50,
      broker: null,
      witness: null,
    })
    service.feed(1)
    service.inject()
    service.feed(2)
    if (!(await completion.check(model.bug === 'kill' || model.bug === 'skip'))) return

    history.enter('draining')
    if (!(await completion.drain(true))) return
    history.enter('checking')
    history.enter('confirming')
    await completion.confirm()
  }

  let isOver = false
  const running = run().finally(() => (isOver = true))
  if (!(await world.runUntilAsync(() => isOver, 36_000_000)))
    throw new Error('the run does not end')
  await running

  const ended = history.end()
  return { ...judge(ended, rules), history: ended, rules, isViolated: service.isViolated }
}

function rulesOf(guarantee: Guarantee): Rules {
  return {
    targets: [new OutputTarget({ output: 'out', guarantee, deadLetters: ['rejected'] })],
    input: 'unlimited',
    hasUndecodable: false,
    app: 'command',
    hasRequests: true,
    allowUntested: [],
    ignoreTopics: [],
  }
}

function completionOf(
  model: Model,
  service: ModelService,
  run: { clock: RunClock; history: Recorder; rules: Rules },
) {
  const { clock, history, rules } = run
  const nextPauseMs = cycle(model.pausesMs)

  const read = async () => {
    const ends = service.committed.map(() => service.inputs.length / model.partitions)
    const groups = [
      groupOf('worker', service.committed),
      ...(model.hasFastGroup ? [groupOf('fast', ends)] : []),
    ]
    await clock.sleep(nextPauseMs())
    const outputs = [[...service.outputs]]
    await clock.sleep(nextPauseMs())

    const inputs = service.inputs.toSorted((a, b) => a.partition - b.partition)
    history.contents = { ...NO_CONTENTS, inputs, outputs }
    history.add({ kind: 'reading', groups, tails: [], ...summarizeContents(history, rules) })
  }
  const restart = async () => {
    service.stop()
    service.start()
    return true
  }

  return new Completion({
    ...run,
    reader: { read },
    app: { pacing: { pollMs: 500 } as never, restart, stop: async () => service.stop() },
    source: {
      isExhausted: false,
      pause: () => undefined,
      mark: async () => service.feed(2),
      finish: async () => undefined,
    },
    timeoutMs: 20_000,
    patienceMs: 2000,
    describeStall: async () => [],
    log: () => undefined,
  })
}

function groupOf(groupId: string, committed: readonly number[]) {
  const offsets = new Map(
    committed.map((offset, partition) => [topicPartitionKey('in', partition), offset]),
  )
  return {
    groupId,
    protocolType: 'consumer',
    state: 'Stable',
    members: [],
    topics: ['in'],
    offsets,
  }
}

function cycle(values: readonly number[]) {
  let index = 0
  return () => values[index++ % values.length]!
}
