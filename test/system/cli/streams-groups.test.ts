// Runs streams groups on a Kafkette cluster over real sockets, and inspects them with the tools.
// test/comparison/cli checks that the output matches kafka-streams-groups.sh.
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest'
import { realPorts } from '../../../fixture/launch/real-ports.ts'
import { groupsTool } from '../../../cli/commands/groups.ts'
import { streamsGroupsTool } from '../../../cli/commands/streams-groups.ts'
import { startCluster, type Cluster } from '../../../fixture/index.ts'
import { LagMonitor } from '../../../platform/monitor/index.ts'
import { countingTopology, StreamsThread, topologyOf } from '../../support/broker/streams-thread.ts'
import { sendHeartbeat, untilActive } from '../../support/client/streams-heartbeats.ts'
import { eventually } from '../../support/eventually.ts'
import { runLine, runPlainLine, type ToolOutcome } from '../../support/process/tool-run.ts'

let k: Cluster

beforeAll(async () => {
  k = await startCluster({ brokers: 1, dashboard: true, topics: { lines: { partitions: 2 } } })
  await k.produce(
    'lines',
    ['a', 'b', 'c'].map((value) => ({ value, partition: 0 })),
  )
})

afterAll(() => k.stop())

function tool(line: string): Promise<ToolOutcome> {
  return runPlainLine(streamsGroupsTool, `--bootstrap-server ${k.bootstrapServers} ${line}`)
}

async function rowsOf(line: string): Promise<readonly string[]> {
  const [, ...rows] = (await tool(line)).out.trim().split('\n')
  return rows.map((row) => row.trim().replaceAll(/ +/g, ' ')).sort()
}

/** Starts a group that has committed offset 1 of `lines-0`, and whose member has all four tasks. */
async function startGroup(groupId: string): Promise<StreamsThread> {
  await k.admin.groups.alterOffsets(groupId, [{ topic: 'lines', partition: 0, offset: 1 }])
  const thread = new StreamsThread('m', { groupId, topology: countingTopology(groupId, 'lines') })
  await untilActive(k.admin, thread, 4)
  return thread
}

async function topicsOf(groupId: string): Promise<readonly string[]> {
  const topics = await k.admin.listTopics()
  return topics
    .map(({ name }) => name)
    .filter((name) => name.startsWith(`${groupId}-`))
    .sort()
}

describe('a streams group', () => {
  it('gets its internal topics, and is visible to the tools and the fixture', async () => {
    await startGroup('live')
    expect(await topicsOf('live')).toEqual(['live-counts-changelog', 'live-words-repartition'])
    expect(await rowsOf('--list --state stable')).toEqual(['live Stable'])
    expect(await rowsOf('--describe --group live --members')).toEqual([
      expect.stringMatching(/^live m process-m \S+ ACTIVE: 0:\[0,1\]; 1:\[0,1\];$/),
    ])
    expect(await rowsOf('--describe --group live --state')).toEqual([
      expect.stringMatching(/ sticky Stable 1$/),
    ])
    expect(await tool('--describe --group live --topology')).toMatchObject({
      code: 1,
      out: "\nError: No topology description is stored for streams group 'live'.\n",
    })
    expect(await rowsOf('--describe --group live')).toEqual([
      'live lines 0 2',
      'live lines 1 0',
      'live live-words-repartition 0 0',
      'live live-words-repartition 1 0',
    ])
    const listed = await runLine(groupsTool, `--bootstrap-server ${k.bootstrapServers} --list`)
    expect(listed.out).toMatch(/live +Streams +streams/)
    expect((await k.until.groupStable('live')).members[0]!.partitions).toHaveLength(4)
    expect(await k.until.lag('live', 2)).toBe(2)
    const detail = await fetch(new URL('api/group?id=live', k.dashboardUrl!))
    expect(await detail.json()).toMatchObject({
      members: [{ memberId: 'm' }],
      offsets: { length: 4 },
    })

    const monitor = new LagMonitor({ 'bootstrap.servers': k.bootstrapServers }, realPorts())
    onTestFinished(() => monitor.close())
    monitor.start()
    await eventually(() => expect(monitor.status('live')).toMatchObject({ totallag: 2 }))
    expect(monitor.status('live')?.partitions[0]).toMatchObject({ owner: '/127.0.0.1' })
  })

  it('reports why an internal topic cannot be created', async () => {
    const stateChangelogTopics = [{ name: 'wide-changelog', replicationFactor: 3 }]
    const topology = topologyOf({ sourceTopics: ['lines'], stateChangelogTopics })
    const thread = new StreamsThread('m', { groupId: 'wide', topology })
    await eventually(async () => {
      const { status } = await sendHeartbeat(k.admin, thread)
      expect(status?.[0]?.statusDetail).toMatch(/failed: wide-changelog \(.*only 1 broker/)
    })
  })

  it('keeps its members and tasks when the broker restarts', async () => {
    const thread = await startGroup('durable')
    const before = await k.admin.streamsGroups.describe('durable')
    await k.broker(1).restart()
    await untilActive(k.admin, thread, 4)
    expect(await k.admin.streamsGroups.describe('durable')).toEqual(before)
  })
})

describe('kafkette streams-groups', () => {
  it('resets and deletes offsets only when the group is empty', async () => {
    const thread = await startGroup('reset')
    const reset = '--reset-offsets --group reset --all-input-topics --to-latest'
    expect((await tool(`${reset} --execute`)).out).toContain('but the current state is Stable')
    await sendHeartbeat(k.admin, thread, { memberEpoch: -1 })
    const committed = async () => (await k.admin.groups.offsets('reset')).get('lines-0')?.offset
    expect(await rowsOf(`${reset} --dry-run`)).toEqual(['reset lines 0 3'])
    expect(await tool(`${reset} --execute --delete-internal-topic lines`)).toMatchObject({
      code: 1,
      out: expect.stringContaining("'lines' is not an internal topic of the group") as unknown,
    })
    expect(await committed()).toBe(1)
    await tool(`${reset} --execute --delete-internal-topic reset-words-repartition`)
    expect(await committed()).toBe(3)
    await eventually(async () =>
      expect(await topicsOf('reset')).toEqual(['reset-counts-changelog']),
    )
    await tool('--delete-offsets --group reset --all-input-topics')
    expect(await committed()).toBeUndefined()
  })

  it('deletes an empty group with its internal topics', async () => {
    const thread = await startGroup('gone')
    const line = '--delete --group gone --delete-all-internal-topics'
    expect((await tool(line)).out).toContain("Streams group 'gone' is not EMPTY.")
    expect(await topicsOf('gone')).toHaveLength(2)
    await sendHeartbeat(k.admin, thread, { memberEpoch: -1 })
    expect((await tool(line)).out).toContain("topics of the streams groups ('gone') was successful")
    await eventually(async () => expect(await topicsOf('gone')).toEqual([]))
    expect(await tool('--describe --group gone')).toMatchObject({ code: 1 })
  })
})
