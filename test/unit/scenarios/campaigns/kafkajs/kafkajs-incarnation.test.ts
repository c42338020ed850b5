// kafkajs 2.2.4 busy-loops if it is stopped while it creates new fetchers, so the simulation must
// kill such a client. A stub library reproduces the loop.
import type { Consumer, KafkaConfig, LogEntry, Producer } from 'kafkajs'
import { describe, expect, it } from 'vitest'
import { OperationHistory } from '../../../../../scenarios/simulator/history/history.ts'
import {
  KafkajsIncarnation,
  type KafkajsExports,
} from '../../../../../scenarios/campaigns/kafkajs/kafkajs-incarnation.ts'
import type { KafkajsPlan } from '../../../../../scenarios/simulator/plan/workload-plan.ts'
import { SimWorld } from '../../../../../src/sim/sim-world.ts'
import { settleFor } from '../../../../support/sim/sim-promise.ts'

const DEBUG = 5
const PLAN: KafkajsPlan = {
  kind: 'kafkajs',
  name: 'k',
  topic: 't',
  partitions: [0],
  groupId: 'g',
  members: 1,
  idempotent: false,
  everyMs: 50,
}

/** A stub kafkajs whose consumer runs `fetches` empty fetches during disconnect(). */
function libraryThatSpins(fetches: number) {
  const state = { level: 0, fetched: 0 }
  class Kafka {
    readonly #log: (entry: LogEntry) => void

    constructor({ logCreator }: KafkaConfig) {
      this.#log = logCreator!(0)
    }

    logger() {
      return { setLogLevel: (level: number) => (state.level = level) }
    }

    producer(): Partial<Producer> {
      return { connect: () => new Promise(() => {}), disconnect: () => Promise.resolve() }
    }

    consumer(): Partial<Consumer> {
      return {
        events: { CRASH: 'consumer.crash' } as Consumer['events'],
        on: () => () => {},
        connect: () => Promise.resolve(),
        subscribe: () => Promise.resolve(),
        run: () => Promise.resolve(),
        disconnect: async () => {
          for (; state.fetched < fetches; state.fetched += 1) {
            const log = { timestamp: '', message: 'consumer not running, exiting' }
            if (state.level >= DEBUG) {
              this.#log({ namespace: 'Runner', level: DEBUG, label: 'DEBUG', log })
            }
            await Promise.resolve()
          }
        },
      }
    }
  }
  const kafkajs = { Kafka, logLevel: { NOTHING: 0, DEBUG } } as unknown as KafkajsExports
  return { state, kafkajs }
}

async function stopped(fetches: number) {
  const world = new SimWorld({ seed: 1 })
  const { state, kafkajs } = libraryThatSpins(fetches)
  let exits = 0
  const incarnation = new KafkajsIncarnation(
    PLAN,
    {
      history: new OperationHistory(() => world.scheduler.nowMs),
      bootstrap: [],
      random: world.random('workload'),
      ports: world.node('k').ports,
      process: 'k',
      number: 1,
    },
    { kafkajs: { ...kafkajs, Partitioners: {} as never }, exit: () => (exits += 1) },
  )
  await settleFor(world, 100)
  incarnation.stop()
  await settleFor(world, 100)
  return { incarnation, exits, fetched: state.fetched }
}

describe('a program with kafkajs', () => {
  it('is killed when its consumer loops without a pause', async () => {
    const { incarnation, exits, fetched } = await stopped(1_000_000)
    expect(fetched).toBe(999)
    expect(exits).toBe(1)
    expect(incarnation.pending()).toBeNull()
  })

  it('is not killed for a few empty fetches', async () => {
    const { incarnation, exits, fetched } = await stopped(500)
    expect(fetched).toBe(500)
    expect(exits).toBe(0)
    expect(incarnation.pending()).toBe('k: kafkajs awaits a send')
  })
})
