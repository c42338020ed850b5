// Runs a Java application with group.protocol=streams (KIP-1071), and Kafka's Admin, on Kafkette.
// Skipped without Java and Maven.
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { expect, it, onTestFinished } from 'vitest'
import { LaunchedProcess } from '../../../fixture/launch/process/launched-process.ts'
import { eventually } from '../../support/eventually.ts'
import { testCluster } from '../../support/fixture/fixture-clients.ts'
import { ADMIN_TOOLS } from '../../support/process/admin-tools.ts'
import { KafkaTools } from '../cli/kafka-tools.ts'
import { findKafka } from '../find-kafka.ts'

const PROGRAM = join(import.meta.dirname, 'StreamsProtocolApp.java')
const WORDS = ['all', 'streams', 'lead', 'to', 'kafka', 'join', 'summit']
const LINES_PER_ROUND = 20
const ALL_TASKS = ['0_0', '0_1', '1_0', '1_1']

const kafka = await findKafka()

/** Starts the Java program. The returned function sends it a command and awaits the result. */
function startJava(bootstrapServers: string): (command: string) => Promise<unknown> {
  const stateDir = mkdtempSync(join(tmpdir(), 'kafkette-streams-'))
  const jvm = new LaunchedProcess([...kafka!.javaCommand(PROGRAM), bootstrapServers, stateDir])
  onTestFinished(async () => {
    await jvm.stop('SIGKILL')
    rmSync(stateDir, { recursive: true, force: true })
  })
  const results = createInterface(jvm.child.stdout)[Symbol.asyncIterator]()
  return async (command) => {
    jvm.child.stdin.write(`${command}\n`)
    const next = await results.next()
    if (next.done === true) throw jvm.exitError(command)
    return JSON.parse(next.value) as unknown
  }
}

it.skipIf(kafka === null)('runs an exactly-once Java word count in a streams group', async () => {
  const k = await testCluster({
    brokers: 3,
    topics: { lines: { partitions: 2 }, counts: { partitions: 2 } },
    properties: { 'group.streams.num.standby.replicas': 1 },
  })
  const java = startJava(k.bootstrapServers)
  const untilGroup = (state: string, members: object): Promise<void> =>
    eventually(async () => expect(await java('describe')).toEqual({ state, members }))
  let lines = 0
  const produce = async (): Promise<void> => {
    const value = WORDS.join(' ')
    const round = Array.from({ length: LINES_PER_ROUND }, (_, n) => ({ value, partition: n % 2 }))
    await k.produce('lines', round)
    lines += LINES_PER_ROUND
  }
  /** Without a cache, each word must count up from 1 without a gap or a repetition. */
  const expectExactCounts = async (): Promise<void> => {
    await k.read('counts', { count: lines * WORDS.length, timeoutMs: 60_000 })
    const records = await k.read('counts')
    const counting = Array.from({ length: lines }, (_, n) => `${n + 1}`)
    for (const word of WORDS) {
      expect(records.filter(({ key }) => key === word).map(({ value }) => value)).toEqual(counting)
    }
  }

  await produce()
  await java('start a')
  await expectExactCounts()
  await untilGroup('Stable', { a: { active: ALL_TASKS, standby: [] } })

  await java('start b')
  await produce()
  await untilGroup('Stable', {
    a: { active: ['0_0', '1_0'], standby: ['1_1'] },
    b: { active: ['0_1', '1_1'], standby: ['1_0'] },
  })
  await eventually(async () => expect(await java('hosts a')).toEqual(['a', 'b']))
  await produce()
  await expectExactCounts()
  expect(await java('delete')).toBe('GroupNotEmptyException')
  expect(await java('delete-offset')).toBe('GroupSubscribedToTopicException')

  await k.broker((await k.admin.streamsGroups.describe('count')).coordinator.id).restart()
  await produce()
  await java('stop a')
  await untilGroup('Stable', { b: { active: ALL_TASKS, standby: [] } })
  await produce()
  await expectExactCounts()

  await java('stop b')
  await untilGroup('Empty', {})
  expect(await java('offsets')).toMatchObject({ 'lines-0': lines / 2, 'lines-1': lines / 2 })
  expect(await java('alter-offset')).toBe('ok')
  expect(await java('offsets')).toMatchObject({ 'lines-0': 1 })
  expect(await java('delete-offset')).toBe('ok')
  expect(await java('offsets')).not.toHaveProperty('lines-0')
  expect(await java('delete')).toBe('ok')
  expect(await java('describe')).toBe('GroupIdNotFoundException')
})

it.skipIf(kafka === null)('restarts a static member, and stores the topology', async () => {
  const k = await testCluster({
    topics: { lines: { partitions: 2 }, counts: { partitions: 2 } },
    properties: {
      'group.streams.topology.description.plugin.class':
        'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin',
    },
  })
  const java = startJava(k.bootstrapServers)
  const members = { a: { active: ALL_TASKS, standby: [] } }
  const untilStable = () =>
    eventually(async () => expect(await java('describe')).toEqual({ state: 'Stable', members }))

  await java('start a static')
  await untilStable()
  await java('stop a')
  const [stopped] = (await k.admin.streamsGroups.describe('count')).members
  expect(stopped).toMatchObject({ groupInstanceId: 'a-1', epoch: -2 })

  await java('start a static')
  await untilStable()
  const restarted = (await k.admin.streamsGroups.describe('count')).members
  expect(restarted.map(({ memberId }) => memberId === stopped!.memberId)).toEqual([false])
  await k.produce('lines', [{ value: 'one' }])
  expect(await k.read('counts', { count: 1 })).toMatchObject([{ key: 'one', value: '1' }])

  using kafkaTools = new KafkaTools(kafka!)
  const line = `--bootstrap-server ${k.bootstrapServers} --describe --group count --topology`
  const printed = await ADMIN_TOOLS['streams-groups'](line)
  expect(printed).toEqual(await kafkaTools.run('streams-groups', line))
  expect(printed.out).toContain('Source: KSTREAM-SOURCE-0000000000 (topics: [lines])')
})
