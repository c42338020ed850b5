// Runs KafkaStreams on Apache Kafka, and after Java's KafkaStreams. Skipped without Java and Maven.
// For more faults:
//
//   STREAMS_ROUNDS=5 npm run compare:streams -- -t exactly
import { beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { LocalCluster } from '../../../fixture/launch/process/local-cluster.ts'
import type { Properties } from '../../../fixture/launch/process/properties.ts'
import { startCluster } from '../../../fixture/index.ts'
import { removeDirectory, temporaryDirectory } from '../../../src/real/data-directory.ts'
import { SimRandom } from '../../../src/sim/sim-random.ts'
import { KafkaStreams } from '../../../platform/streams/index.ts'
import { Recording } from '../../../tools/recording.ts'
import { eventually } from '../../support/eventually.ts'
import { runKillWorkload } from '../../support/streams/kill-workload.ts'
import { findKafka } from '../find-kafka.ts'
import { ClusterProbe, type TopicLayout } from '../mirror/cluster-probe.ts'
import { ALL_INTERNAL_TOPICS, ALL_STORES } from './cases.ts'
import { withHeaderBytes } from './drive.ts'
import { integerVariable } from './integer-variable.ts'
import { APPLICATION_ID, JavaRunner } from './java-runner.ts'
import { randomRecords } from './random-run.ts'
import { newKey, topologyFromSpec } from './topology-from-spec.ts'
import type { InputRecord, TopologySpec } from './topology-spec.ts'

/**
 * One broker would be faster. But if a lone Apache Kafka 4.3.1 broker is killed while it writes a
 * transaction's markers, it can complete the commit without the rest, and the transaction hangs.
 */
const BROKERS = 3
const ROUNDS = integerVariable('STREAMS_ROUNDS', 1)
const SESSION_TIMEOUT_MS = 2000
const BROKER_PROPERTIES = {
  'offsets.topic.num.partitions': '3',
  'transaction.state.log.num.partitions': '3',
  'transaction.abort.timed.out.transaction.cleanup.interval.ms': '500',
  'group.min.session.timeout.ms': '1000',
  // A killed broker can register again only after its session has expired.
  'broker.session.timeout.ms': '3000',
  'broker.heartbeat.interval.ms': '500',
}
/**
 * Java's application stays in its group after it closes, until its session expires. Only its first
 * run has a short session, because one that expires on a busy machine duplicates records.
 */
const SHORT_SESSION = { 'session.timeout.ms': '3000', 'heartbeat.interval.ms': '100' }

const kafka = await findKafka()
let java: JavaRunner

async function startOurs(
  spec: TopologySpec,
  { bootstrapServers }: ClusterProbe,
  properties: Properties,
  applicationId = APPLICATION_ID,
): Promise<KafkaStreams> {
  const stateDir = temporaryDirectory()
  onTestFinished(() => removeDirectory(stateDir))
  // The random input has records that are dropped with a warning.
  const logger = { warn: () => undefined, error: console.error }
  const options = { applicationId, bootstrapServers, stateDir, properties, logger }
  const streams = new KafkaStreams(topologyFromSpec(spec), options)
  await streams.start()
  return streams
}

async function createTopics(
  probe: ClusterProbe,
  partitions: Record<string, number>,
): Promise<void> {
  const topics = Object.entries(partitions).map(([name, count]) => ({ name, partitions: count }))
  await probe.admin.topics.untilBrokersKnow(await probe.admin.createTopics(topics))
}

/** By name, without the application ID. */
function internalTopics(topics: Record<string, TopicLayout>, applicationId: string) {
  const own = Object.entries(topics).filter(([name]) => name.startsWith(`${applicationId}-`))
  own.sort(([a], [b]) => (a < b ? -1 : 1))
  return Object.fromEntries(own.map(([name, layout]) => [name.slice(applicationId.length), layout]))
}

/** Resolves when the application has committed all of its input and repartition topics. */
async function processAll(probe: ClusterProbe, records: readonly InputRecord[]): Promise<void> {
  await probe.produce(records.map(withHeaderBytes))
  const names = (await probe.admin.listTopics()).map(({ name }) => name)
  for (const topic of ['a', 'b', ...names.filter((name) => name.endsWith('-repartition'))]) {
    await eventually(async () => {
      const committed = await probe.committed(APPLICATION_ID)
      const ends = await probe.endOffsets(topic)
      expect(ends.map((_, partition) => committed[`${topic}-${partition}`] ?? 0)).toEqual(ends)
    })
  }
}

describe.skipIf(kafka === null)('KafkaStreams', () => {
  beforeAll(() => {
    java = new JavaRunner(kafka!, 'warn')
    return () => java[Symbol.asyncDispose]()
  })

  beforeEach(({ onTestFailed }) => {
    onTestFailed(() => console.error(java.log))
  })

  describe('on Apache Kafka', () => {
    let cluster: LocalCluster

    beforeAll(async () => {
      cluster = await LocalCluster.start(kafka!, {
        brokers: BROKERS,
        properties: BROKER_PROPERTIES,
      })
      return () => cluster.stop()
    })

    it('creates the same internal topics as Java', async () => {
      await using probe = new ClusterProbe(cluster)
      const partitions = { a: 3, b: 3, t: 2, u: 1, g: 2, out: 1 }
      await createTopics(probe, partitions)
      const spec = { topology: ALL_INTERNAL_TOPICS, naming: 'generated', tickMs: 1000 } as const
      const properties = {
        'topic.segment.ms': '3600000',
        'windowstore.changelog.additional.retention.ms': '7200000',
      }
      const recording = new Recording<TopicLayout>({
        name: 'streams-internal-topics',
        command: 'npm run compare:streams',
        sources: ['test/comparison/streams/TopologyRunner.java'],
        cases: [spec, properties, partitions, BROKERS, BROKER_PROPERTIES],
      })
      const expected = await recording.replay(async () => {
        await java.start(spec, { 'bootstrap.servers': cluster.bootstrapServers, ...properties })
        await java.close()
        return internalTopics(await probe.topics(), APPLICATION_ID)
      })
      await (await startOurs(spec, probe, properties, 'ours')).close()

      expect(Object.keys(expected).length).toBeGreaterThan(20)
      expect(internalTopics(await probe.topics(), 'ours')).toEqual(expected)
    })

    it(
      'counts exactly once through instance kills, a broker kill and a wiped state directory',
      { timeout: 120_000 * ROUNDS },
      async () => {
        const result = await runKillWorkload({
          bootstrapServers: cluster.bootstrapServers,
          replicationFactor: BROKERS,
          sessionTimeoutMs: SESSION_TIMEOUT_MS,
          rounds: ROUNDS,
          // On a busy machine, Apache Kafka sometimes responds to EndTxn with this fatal error.
          restartAfter: 'UNKNOWN_SERVER_ERROR',
          async killBroker(round) {
            await cluster.process(round % BROKERS).stop('SIGKILL')
            cluster.relaunch(round % BROKERS)
            await cluster.untilReady()
          },
        })
        expect(result.instanceKills).toBe(3 * ROUNDS)
        expect(result.uncommittedRecords).toBeGreaterThan(0)
        expect(result.restoredRecords).toBeGreaterThan(0)
      },
    )
  })

  it("continues from the offsets and changelogs of Java's application, as Java does", async () => {
    const spec = { topology: ALL_STORES, naming: 'generated', tickMs: 1000 } as const
    const properties = {
      'commit.interval.ms': '50',
      'statestore.cache.max.bytes': '0',
    }
    const input = randomRecords(SimRandom.ofSeed(1), ['a', 'b'], 600, spec.tickMs)
    const [before, after] = [input.slice(0, 300), input.slice(300)]
    await using original = await startCluster({
      // The input's timestamps are from 1970.
      properties: { 'group.min.session.timeout.ms': 1000, 'log.retention.check.interval.ms': 1e9 },
      requestLog: false,
      leaks: 'ignore',
    })
    await using theirs = new ClusterProbe(original)
    await createTopics(theirs, {
      a: 1,
      b: 3,
      out: 1,
      'windows-n0': 1,
      'windows-n1': 1,
      'windows-n2': 1,
    })
    const javaProperties = { 'bootstrap.servers': original.bootstrapServers, ...properties }
    await java.start(spec, { ...javaProperties, ...SHORT_SESSION })
    await processAll(theirs, before)
    await java.close()
    await eventually(async () => {
      expect(await theirs.admin.groups.describe(APPLICATION_ID)).toMatchObject({ members: [] })
    })

    await using copy = await original.fork()
    await using ours = new ClusterProbe(copy)
    await using streams = await startOurs(spec, ours, properties)
    await java.start(spec, javaProperties)
    await Promise.all([processAll(theirs, after), processAll(ours, after)])
    await java.close()
    expect(streams.metrics().restoredRecords).toBeGreaterThan(before.length)

    const [expected, actual] = [await theirs.contents('out'), await ours.contents('out')]
    const isCount = ({ value }: { value: string | null }): boolean =>
      value?.startsWith('#') === true
    expect(actual.filter((each) => !isCount(each))).toEqual(
      expected.filter((each) => !isCount(each)),
    )
    const inputByKey = Map.groupBy(
      input.filter(({ topic }) => topic === 'b'),
      ({ value }) => newKey(value),
    )
    inputByKey.delete(null)
    for (const [key, records] of inputByKey) {
      const counts = actual.filter((each) => each.key === key && isCount(each))
      expect(counts.map(({ value }) => value)).toEqual(records.map((_, index) => `#${index + 1}`))
    }
  })
})
