import { onTestFinished } from 'vitest'
import {
  StreamsBuilder,
  TopologyTestDriver,
  type KStream,
  type KTable,
  type TopologyTestDriverOptions,
  type Windowed,
} from '../../../../../platform/streams/index.ts'
import { AsyncScheduler } from '../../../../../platform/streams/task/async-calls.ts'
import { StreamTask } from '../../../../../platform/streams/task/stream-task.ts'
import { RecordCache } from '../../../../../platform/streams/state/record-cache.ts'
import { memoryStorage } from '../../../../../platform/streams/state/task-storage.ts'
import type { OutputRecord } from '../../../../../platform/streams/task/task-environment.ts'
import {
  mergeSubtopologies,
  planTopology,
} from '../../../../../platform/streams/topology/topology-plan.ts'

export type Text = string | null

export const plus = (left: unknown, right: unknown): string => `${String(left)}+${String(right)}`

/** The output is collected as `key=value@timestamp`. */
type Define = (builder: StreamsBuilder) => KStream<unknown, unknown>

function topologyOf(define: Define, output: string[]) {
  const builder = new StreamsBuilder()
  define(builder).process(() => ({
    process: ({ key, value, timestampMs }) =>
      void output.push(`${String(key)}=${String(value)}@${timestampMs}`),
  }))
  return builder.build()
}

/** Gives a windowed table keys such as `k[0,10]`. */
export function byWindow<V>(table: KTable<Windowed<string>, V>): KStream<string, V | null> {
  return table.toStream(({ key, window }) => `${key}[${window.startMs},${window.endMs}]`)
}

/** Runs a topology in the test driver. `send` returns the output that its record caused. */
export function drive(define: Define, options: TopologyTestDriverOptions = {}) {
  const output: string[] = []
  const driver = new TopologyTestDriver(topologyOf(define, output), options)
  onTestFinished(() => driver.close())
  return {
    driver,
    send: (topic: string, key: Text, value: Text, timestampMs = 0): string[] => {
      driver.createInputTopic(topic).pipeInput(key, value, timestampMs)
      return output.splice(0)
    },
    dropped: () => driver.skippedRecords.splice(0).map(({ message }) => message),
  }
}

/** Runs a topology as one task that commits only on request, after it has restored `changelog`. */
export function runTask(define: Define, changelog: readonly OutputRecord[] = []) {
  const output: string[] = []
  const sent = [...changelog]
  const plan = planTopology(topologyOf(define, output).graph, 'app')
  const task = new StreamTask({
    subtopology: mergeSubtopologies(plan.subtopologies),
    partition: 0,
    storage: memoryStorage(),
    send: (record) => void sent.push(record),
    environment: {
      applicationId: 'app',
      cache: new RecordCache(1_000_000),
      repartitionTopics: plan.repartitionTopics,
      emitIntervalMs: 0,
      scheduler: new AsyncScheduler(1000, () => {}),
      globalStore: () => undefined,
      wallMs: () => 0,
      onSkipped: ({ message }) => void output.push(message),
    },
  })
  onTestFinished(() => task.close())
  for (const record of changelog) {
    const restored = { ...record, timestampMs: record.timestampMs ?? 0 }
    task.stores.get(record.storeName ?? '')?.restore(restored)
  }
  task.initialize()
  let offset = 0
  return {
    sent,
    send: (topic: string, key: string, value: string, timestampMs = 0): string[] => {
      const bytes = { key: Buffer.from(key), value: Buffer.from(value) }
      const record = { topic, partition: 0, offset, ...bytes, timestampMs, headers: [] }
      offset += 1
      task.inputs.add(task.inputs.queue(topic, 0), [record])
      task.process()
      return output.splice(0)
    },
    commit(): string[] {
      task.flush()
      return output.splice(0)
    },
  }
}
