// Apache Kafka's MirrorMaker and Kafkette's run the same mm2.properties on two copies of the same
// clusters, and then take over from each other. The tests build on one another. The state of Java's
// copy is recorded, so a replay has only Kafkette's copy. Skipped without Java and Maven.
// @module-tag core
import { join } from 'node:path'
import { afterAll, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { kafketteDistribution } from '../../../fixture/launch/process/distribution.ts'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { toBindings } from '../../../fixture/security/acl-notation.ts'
import { aclKey } from '../../../src/base/acl.ts'
import { AlterOperation, ConfigResourceType } from '../../../src/client/index.ts'
import { currentMain } from '../../../tools/build/current-main.ts'
import { Recording, type Responses } from '../../../tools/recording.ts'
import { eventually } from '../../support/eventually.ts'
import { findKafka } from '../find-kafka.ts'
import { DELETED_RECORDS, Deployment, SLOW_OFFSET } from './deployment.ts'
import {
  checkpointHistory,
  offsetSyncs,
  sourceOffsets,
  states,
  storedConfigs,
  type Flow,
} from './internal-topics.ts'
import { numberedRecords } from './records.ts'

const FLOWS: readonly Flow[] = [
  { source: 'east', target: 'west' },
  { source: 'west', target: 'east' },
]
/** Includes the start of a JVM, which is slow on a busy machine. */
const TAKEOVER_TIMEOUT_MS = 90_000
const EAST_TOPICS = ['empty', 'eu.sales', 'orders', 'payments', 'profiles', 'small', 'stamped']
/** The end offsets on west, where `billing` belongs after it has consumed everything on east. */
const BILLING_OFFSETS = {
  'east.orders-0': 250 - DELETED_RECORDS,
  'east.orders-1': 257,
  'east.orders-2': 250,
  'east.payments-0': 9,
}

const kafka = await findKafka()
const startedMs = Date.now()
const kafkette = kafketteDistribution(currentMain())
const recording = new Recording<unknown>({
  name: 'mirror',
  command: 'npm run compare:mirror',
  sources: ['test/comparison/mirror/{deployment,internal-topics,records,same-properties.test}.ts'],
})
/** Null if Java's deployment runs, and its states are collected in `observed`. */
let recorded: Responses<unknown> | null
const observed: Record<string, unknown> = {}
/** Named after the MirrorMaker that runs first. */
let java: Deployment | undefined
let ours: Deployment

function deployments(): readonly Deployment[] {
  return java === undefined ? [ours] : [java, ours]
}

function inEach(action: (deployment: Deployment) => Promise<unknown>): Promise<unknown> {
  return Promise.all(deployments().map(action))
}

/** Waits until Java's result passes `check`, which rules out an early match, and ours equals it. */
async function expectSame<T>(
  name: string,
  observe: (deployment: Deployment) => Promise<T>,
  check: (result: T) => void,
): Promise<void> {
  await eventually(async () => {
    const expected = java === undefined ? (recorded![name] as T) : await observe(java)
    check(expected)
    expect(await observe(ours)).toEqual(expected)
    observed[name] = expected
  })
}

/** Waits until the remote topic has exactly the records of the source topic, in the same order. */
async function expectCopied(topic: string, { source, target } = FLOWS[0]!): Promise<void> {
  await inEach(async (deployment) => {
    const records = await deployment[source].contents(topic)
    await eventually(async () => {
      expect(await deployment[target].contents(`${source}.${topic}`)).toEqual(records)
    })
  })
}

/** Lets `billing` consume all orders on east, and waits until it is at the end on west too. */
async function advanceBilling({ east, west }: Deployment): Promise<void> {
  await east.consumeAll('billing', 'orders')
  const ends = await west.endOffsets('east.orders')
  const offsets = Object.fromEntries(ends.map((end, index) => [`east.orders-${index}`, end]))
  await eventually(async () => expect(await west.committed('billing')).toMatchObject(offsets))
}

describe.skipIf(kafka === null)("Apache Kafka's MirrorMaker and Kafkette's", () => {
  beforeAll(async () => {
    recorded = recording.load()
    ours = await Deployment.create()
    if (recorded === null) java = await ours.fork()
    java?.launch(kafka!)
    ours.launch(kafkette)
    return () => inEach((deployment) => deployment[Symbol.asyncDispose]())
  })

  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => console.error(java?.output, ours.output))
  })

  describe('with the same mm2.properties', () => {
    // A test that failed or was filtered out has not seen Java's final state.
    // oxlint-disable-next-line no-empty-pattern -- vitest requires a destructured context
    afterAll(({}, { tasks }) => {
      const isComplete = tasks.every(({ result }) => result?.state === 'pass')
      if (recorded === null && isComplete) recording.save(observed)
    })

    it('copy partitions, keys, values, headers, timestamps and tombstones', async () => {
      for (const topic of EAST_TOPICS) await expectCopied(topic)
      await expectCopied('orders', FLOWS[1])
    })

    it('write the same checkpoints and sync the same group offsets', async () => {
      await expectSame(
        'committed offsets',
        async ({ east, west }) => [
          await west.committed('billing'),
          await east.committed('shipping'),
        ],
        (offsets) =>
          expect(offsets).toEqual([BILLING_OFFSETS, { 'west.orders-0': 5, 'west.orders-1': 5 }]),
      )
      await expectSame(
        'offsets of billing',
        async ({ west }) => [...(await west.admin.groups.offsets('billing'))].toSorted(byName),
        (offsets) => expect(offsets[0]?.[1].metadata).toBe('by billing'),
      )
      // The checkpoint of a lagging group depends on when the offset syncs were written.
      const slow = Buffer.from('slow').toString('hex')
      for (const { source, target } of FLOWS) {
        await expectSame(
          `checkpoints of ${source}`,
          async (deployment) => {
            const latest = await deployment[target].latest(`${source}.checkpoints.internal`, 'hex')
            return Object.entries(latest)
              .filter(([key]) => !key.includes(slow))
              .toSorted(byName)
          },
          (checkpoints) => expect(checkpoints).toHaveLength(source === 'east' ? 4 : 2),
        )
      }
    })

    it('translate the offset of a lagging group without skipping a record', async () => {
      await inEach(({ west }) =>
        eventually(async () => {
          const { 'east.orders-0': offset } = await west.committed('slow')
          expect(offset).toBeGreaterThan(0)
          expect(offset).toBeLessThanOrEqual(SLOW_OFFSET - DELETED_RECORDS)
        }),
      )
    })

    it('create the same topics, with the same partition counts and configs', async () => {
      await expectSame(
        'topics on west',
        ({ west }) => west.topics(),
        (topics) => {
          expect(Object.keys(topics).filter((name) => name.startsWith('east.'))).toEqual(
            [...EAST_TOPICS, 'checkpoints.internal', 'heartbeats']
              .map((name) => `east.${name}`)
              .toSorted(),
          )
          expect(topics['east.orders']).toEqual({
            partitions: 3,
            replicationFactor: 1,
            configs: { 'max.message.bytes': '2000000', 'retention.ms': '-1' },
          })
        },
      )
      await expectSame(
        'topics on east',
        ({ east }) => east.topics(),
        (topics) => {
          expect(Object.keys(topics).filter((name) => name.startsWith('west.'))).toEqual([
            'west.checkpoints.internal',
            'west.heartbeats',
            'west.orders',
          ])
          expect(topics['west.orders']?.configs).toEqual({ 'min.insync.replicas': '1' })
        },
      )
    })

    it('create the same ACLs', async () => {
      const [owner, reader] = toBindings([
        { user: 'owner', allow: 'READ', topic: 'east.profiles' },
        { user: 'west-reader', allow: 'READ', topic: 'west.orders' },
      ]).map(aclKey)
      await expectSame(
        'ACLs',
        async ({ east, west }) => ({ east: await east.acls(), west: await west.acls() }),
        ({ east, west }) => {
          expect(west).toContain(owner)
          expect(east).toContain(reader)
        },
      )
    })

    it.each(FLOWS)('write the same internal records for $source->$target', async (flow) => {
      const partitions = flow.source === 'east' ? 9 : 2
      const checkpoints = flow.source === 'east' ? 5 : 2
      await expectSame(
        `offset syncs of ${flow.source}`,
        (deployment) => offsetSyncs(deployment, flow),
        (syncs) => expect(Object.keys(syncs)).toHaveLength(partitions),
      )
      await expectSame(
        `source offsets of ${flow.source}`,
        (deployment) => sourceOffsets(deployment, flow),
        (offsets) => expect(Object.keys(offsets)).toHaveLength(partitions + checkpoints + 1),
      )
      await expectSame(
        `heartbeat of ${flow.source}`,
        async (deployment) => {
          const [first] = await deployment[flow.target].contents('heartbeats')
          // The last eight bytes are the time.
          return { ...first, value: first?.value?.slice(0, -8), timestampMs: null }
        },
        ({ value }) => expect(value).toBe('\0\0'),
      )
    })

    it.each(FLOWS)('store the same configs and states for $source->$target', async (flow) => {
      await expectSame(
        `configs of ${flow.source}`,
        (deployment) => storedConfigs(deployment, flow),
        (configs) => expect(configs['assigned']).toContain('task.assigned.partitions heartbeats-0'),
      )
      await expectSame(
        `states of ${flow.source}`,
        (deployment) => states(deployment, flow),
        (found) => expect(new Set(Object.values(found))).toEqual(new Set(['RUNNING'])),
      )
    })

    it('look the same to RemoteClusterUtils', async () => {
      const program = kafka!.javaCommand(join(import.meta.dirname, 'RemoteClusterReader.java'))
      const targets = deployments().map(({ west }) => west.bootstrapServers)
      await using reader = new LaunchedProcess([...program, 'east', 'billing', ...targets])
      await reader.succeeded()
      const offsets = Object.entries(BILLING_OFFSETS).map(([name, at]) => [
        name,
        [at, 'by billing'],
      ])
      const view = {
        offsets: Object.fromEntries(offsets) as object,
        hops: 1,
        upstreamClusters: ['east'],
        heartbeatTopics: ['east.heartbeats', 'heartbeats'],
        checkpointTopics: ['east.checkpoints.internal'],
        heartbeat: {
          source: 'west',
          target: 'east',
          timestampMs: expect.toSatisfy(
            (ms: number) => ms > startedMs && ms < Date.now(),
          ) as number,
        },
      }
      expect(JSON.parse(reader.stdout)).toEqual(targets.map(() => view))
    })

    it('follow new topics, partitions, configs and ACLs', async () => {
      await inEach(async ({ east }) => {
        await east.admin.createTopics([{ name: 'orders-new', partitions: 2 }])
        await east.admin.createPartitions('profiles', 3)
        await east.admin.configs.alter({ type: ConfigResourceType.TOPIC, name: 'orders' }, [
          { name: 'max.message.bytes', operation: AlterOperation.DELETE, value: null },
          { name: 'compression.type', operation: AlterOperation.SET, value: 'gzip' },
        ])
        await east.admin.acls.create(toBindings({ user: 'new', allow: 'ALL', topic: 'orders-new' }))
        await east.produce(
          ['orders-new', 'profiles'].flatMap((name) => numberedRecords(name, 2, 4)),
        )
        await east.produce([{ topic: 'profiles', partition: 2, key: 'new', value: 'partition' }])
      })
      for (const topic of ['orders-new', 'profiles']) await expectCopied(topic)
      await expectSame(
        'topics and ACLs after the changes',
        async ({ west }) => ({ topics: await west.topics(), acls: await west.acls() }),
        ({ topics, acls }) => {
          const configs = { 'compression.type': 'gzip', 'retention.ms': '-1' }
          expect(topics['east.orders']?.configs).toEqual(configs)
          expect(acls.join()).toContain('east.orders-new')
        },
      )
    })

    it('checkpoint the same groups, and write nothing back to the origin of a topic', async () => {
      await expectSame(
        'checkpointed groups',
        async ({ east, west }) => [
          Object.keys(await checkpointHistory(west, 'east')).toSorted(),
          Object.keys(await checkpointHistory(east, 'west')).toSorted(),
        ],
        (keys) =>
          expect(keys).toEqual([
            [
              ...Object.keys(BILLING_OFFSETS).map((name) => `billing ${name}`),
              'slow east.orders-0',
            ],
            ['shipping west.orders-0', 'shipping west.orders-1'],
          ]),
      )
      await inEach(async ({ east, west }) => {
        expect(await east.endOffsets('orders')).toEqual([250, 257, 250])
        expect(await west.endOffsets('orders')).toEqual([5, 5])
      })
    })
  })

  // In Java's own deployment, Java's MirrorMaker already runs in the first round.
  describe.each([
    ["Java's", kafka!],
    ["Kafkette's", kafkette],
  ])('when %s takes over after a clean stop', (_, successor) => {
    it('leave no gaps or duplicates', async () => {
      await inEach(async (deployment) => {
        if (deployment === java && successor === kafka) return
        const { east, west } = deployment
        const copyMore = async (): Promise<void> => {
          const [from = 0] = await east.endOffsets('orders')
          await vi.waitFor(async () => {
            expect((await west.endOffsets('east.orders'))[0]).toBeGreaterThan(from + 10)
          }, TAKEOVER_TIMEOUT_MS)
        }
        const stopProducing = east.keepProducing('orders', 3)
        try {
          await copyMore()
          await deployment.stopMirrorMaker()
          await west.produce(numberedRecords('orders', 2, 6))
          deployment.launch(successor)
          await copyMore()
        } finally {
          await stopProducing()
        }
      })
      for (const topic of [...EAST_TOPICS, 'orders-new']) await expectCopied(topic)
      await expectCopied('orders', FLOWS[1])
    })

    it("continue the other's checkpoints, which never go backwards", async () => {
      await inEach(async (deployment) => {
        await advanceBilling(deployment)
        const history = await checkpointHistory(deployment.west, 'east')
        for (const [name, offsets] of Object.entries(history)) {
          expect({ name, offsets }).toEqual({ name, offsets: offsets.toSorted((a, b) => a - b) })
        }
        expect(history['billing east.orders-0']).toContain(BILLING_OFFSETS['east.orders-0'])
        expect(history['slow east.orders-0']?.at(-1)).toBeLessThanOrEqual(
          SLOW_OFFSET - DELETED_RECORDS,
        )
      })
    })
  })
})

function byName([a]: readonly [string, unknown], [b]: readonly [string, unknown]): number {
  return a.localeCompare(b)
}
