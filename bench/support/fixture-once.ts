// The child process of bench/fixture.ts. It takes one measurement and prints it as JSON. Timings
// include everything that a user waits for, such as loading the package.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type * as Kafkette from '../../fixture/index.ts'
import { memoryMiB } from './settled-memory.ts'
import type { NamedFigures } from './figures.ts'

/** Elapsed and CPU time. */
export interface Cost {
  readonly ms: number
  readonly cpuMs: number
}

/** The entry point has no `require` condition in release 0.1.0. */
interface Manifest {
  readonly exports: { readonly '.': { readonly default: string | { readonly default: string } } }
}

const MIB = 1024 * 1024
const BATCHES = 10
const RECORDS = 100_000
const AT_ONCE = 20
const IN_TURN = 100
const WARM_UP = 20

const TASKS: Readonly<
  Record<string, (repeats: number) => Promise<readonly Cost[] | NamedFigures>>
> = {
  bare: async () => ({ memoryMiB: await memoryMiB() }),

  /** Imports the package, starts three brokers, and writes and reads one replicated record. */
  cold: async () => [
    await cost(async () => {
      await firstCluster()
    }),
  ],

  /** Runs a test to completion, which writes the code cache for later processes. */
  whole: async () => {
    await (await firstCluster()).stop()
    return {}
  },

  idle: async () => {
    const { startCluster } = await load()
    await startCluster({ brokers: 3 })
    return { memoryMiB: await memoryMiB() }
  },

  second: async (repeats) => {
    const { startCluster } = await load()
    await (await startCluster({ brokers: 3 })).stop()
    return costs(repeats, () => startCluster({ brokers: 3 }), stopped)
  },

  /** A passing test as a runner sees it: a reset, and a kafkajs group that handles ten records. */
  test: async (repeats) => {
    const { startCluster } = await load()
    const { Kafka, logLevel } = await import('kafkajs')
    const k = await startCluster({ brokers: 3, topics: { orders: { partitions: 3 } } })
    const kafka = new Kafka({ ...k.clientConfig('kafkajs'), logLevel: logLevel.NOTHING })

    const test = async (): Promise<void> => {
      await k.reset()
      const producer = kafka.producer()
      await producer.connect()
      for (let index = 0; index < 10; index += 1) {
        await producer.send({ topic: 'orders', messages: [{ key: `${index}`, value: 'order' }] })
      }

      // Otherwise the wait for the last Fetch would hide every other cost.
      const consumer = kafka.consumer({ groupId: 'billing', maxWaitTimeInMs: 10 })
      const handled = Promise.withResolvers<void>()
      let count = 0
      await consumer.subscribe({ topic: 'orders', fromBeginning: true })
      await consumer.run({
        eachMessage: async () => {
          count += 1
          if (count === 10) handled.resolve()
        },
      })
      await handled.promise
      await Promise.all([producer.disconnect(), consumer.disconnect()])
    }
    return costs(repeats, test, () => Promise.resolve())
  },

  reset: (repeats) => resets(repeats, (k) => k.topic()),

  renew: (repeats) => resets(repeats, () => Promise.resolve('orders')),

  fork: async (repeats) => {
    const { startCluster } = await load()
    const k = await startCluster({ brokers: 3, topics: { orders: { partitions: 3 } } })
    for (let batch = 0; batch < BATCHES; batch += 1) {
      const records = Array.from({ length: RECORDS / BATCHES }, (_, index) => `order ${index}`)
      await k.produce('orders', records)
    }
    return costs(repeats, () => k.fork(), stopped)
  },

  /** Measures leaks over 100 clusters. The baseline is taken after 20, when caches are warm. */
  inTurn: async () => {
    const { startCluster } = await load()
    const handles = process.getActiveResourcesInfo().length
    const run = async (count: number): Promise<void> => {
      for (let index = 0; index < count; index += 1) {
        // Node lists only the handles that keep it alive.
        const k = await startCluster({ keepAlive: true, brokers: 3, topics: { orders: {} } })
        await k.produce('orders', ['text'])
        await k.stop()
      }
    }
    await run(WARM_UP)
    const before = heapMiB()
    await run(IN_TURN)
    return {
      handles: process.getActiveResourcesInfo().length - handles,
      heapMiB: heapMiB() - before,
    }
  },

  atOnce: async () => {
    const { startCluster } = await load()
    const begun = performance.now()
    const all = await Promise.all(
      Array.from({ length: AT_ONCE }, () => startCluster({ brokers: 3, topics: { orders: {} } })),
    )
    await Promise.all(all.map((k, index) => k.produce('orders', [`${index}`])))
    const read = await Promise.all(all.map((k) => k.read('orders')))
    const right = read.filter(([record], index) => record?.value === String(index)).length
    const ms = performance.now() - begun
    await Promise.all(all.map((k) => k.stop()))
    return { right, ms }
  },
}

const [task = '', repeats = '1', packageRoot = '.'] = process.argv.slice(2)
const figures = await TASKS[task]?.(Number(repeats))
process.stdout.write(JSON.stringify(figures), () => process.exit())

async function firstCluster(): Promise<Kafkette.Cluster> {
  const { startCluster } = await load()
  const k = await startCluster({ brokers: 3, topics: { orders: {} } })
  await k.produce('orders', ['first'])
  const [record] = await k.read('orders', { count: 1 })
  if (record?.value !== 'first') throw new Error('Expected to read the record that was produced')
  return k
}

async function load(): Promise<typeof Kafkette> {
  const manifest = JSON.parse(readFileSync(join(packageRoot, 'package.json'), 'utf8')) as Manifest
  const target = manifest.exports['.'].default
  const entry = join(packageRoot, typeof target === 'string' ? target : target.default)
  return (await import(pathToFileURL(entry).href)) as typeof Kafkette
}

/** Times `k.reset()` after tests that write to a topic and commit an offset. */
async function resets(
  repeats: number,
  topicOf: (k: Kafkette.Cluster) => Promise<string>,
): Promise<readonly Cost[]> {
  const { startCluster } = await load()
  const k = await startCluster({ brokers: 3, topics: { orders: { partitions: 3 } } })
  const used = async (): Promise<void> => {
    await k.produce(await topicOf(k), ['text'])
    await k.admin.groups.alterOffsets('group', [{ topic: 'orders', partition: 0, offset: 1 }])
  }
  await used()
  return costs(repeats, () => k.reset(), used)
}

async function costs<T>(
  repeats: number,
  run: () => Promise<T>,
  after: (made: T) => Promise<void>,
): Promise<readonly Cost[]> {
  const all: Cost[] = []
  for (let repeat = 0; repeat < repeats; repeat += 1) {
    const result: { made?: T } = {}
    all.push(
      await cost(async () => {
        result.made = await run()
      }),
    )
    await after(result.made as T)
  }
  return all
}

async function cost(run: () => Promise<void>): Promise<Cost> {
  const [begun, before] = [performance.now(), process.cpuUsage()]
  await run()
  const { user, system } = process.cpuUsage(before)
  return { ms: performance.now() - begun, cpuMs: (user + system) / 1000 }
}

function stopped(k: Kafkette.Cluster): Promise<void> {
  return k.stop()
}

function heapMiB(): number {
  globalThis.gc?.()
  return process.memoryUsage().heapUsed / MIB
}
