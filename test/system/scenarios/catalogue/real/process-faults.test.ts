import { expect, it, onTestFinished } from 'vitest'
import { startCluster } from '../../../../../fixture/index.ts'
import { applyFault, isApplied, resolveFault } from '../../../../../failures/faults/inject.ts'
import { toPromise } from '../../../../../failures/faults/steps.ts'
import { at, topic } from '../../../../../scenarios/catalogue/lib/plan-builders.ts'
import { LinkTable } from '../../../../../scenarios/catalogue/real/link-table.ts'
import { capabilitiesOf } from '../../../../../scenarios/catalogue/real/process-capabilities.ts'
import { processFaultCluster } from '../../../../../scenarios/catalogue/real/process-fault-cluster.ts'
import type { ProcessNode } from '../../../../../scenarios/catalogue/real/process-node.ts'
import { startExternalBackend } from '../../../../../scenarios/catalogue/real/start-backend.ts'
import { failover } from '../../../../../scenarios/catalogue/replication/failover.ts'
import { SimRandom } from '../../../../../src/sim/sim-random.ts'

/** Three nodes without connections. Node 2 leads t-0, and node 3 follows it. */
function threeNodes() {
  const nodes = [1, 2, 3].map((id) => ({ id, name: `n${id}`, isUp: true }) as ProcessNode)
  const state = { topic: 't', partition: 0, leader: 2, leaderEpoch: 0, replicas: [2, 3], isr: [2] }
  const partitions = new Map([['t-0', state]])
  const snapshot = { polledAtMs: 0, controller: 1, responding: [], unfenced: [], partitions }
  const table = new LinkTable()
  const cluster = processFaultCluster({
    capabilities: capabilitiesOf('disks'),
    nodes,
    racks: new Map(),
    clients: new Map(),
    table,
    proxies: [],
    random: SimRandom.ofSeed(1),
    poll: async () => snapshot,
    after: (_delayMs: number, fn: () => void) => fn(),
  } as never)

  const inject = async (fault: ReturnType<typeof at>, given?: string[]) => {
    const [targets] = await toPromise(resolveFault(cluster, fault))
    return toPromise(applyFault(cluster, fault, given ?? targets!))
  }
  return { table, inject }
}

it.each([
  ['leader(t-0)', ['n2']],
  ['follower(t-0,0), b2', ['n2', 'n3']],
  ['nodes', ['n2', 'n3']],
  ['leader(t-9)', []],
  ['controller', []],
  ['clients', []],
])('a cut of n1 from %s blocks %j, and applies only if it blocks a link', async (peers, cut) => {
  const { table, inject } = threeNodes()
  const outcome = await inject(at(0, 'cut', 'n1', { params: { peers } }))
  expect(['n2', 'n3'].filter((peer) => table.isCut('n1', peer, 'client'))).toEqual(cut)
  expect(isApplied(outcome)).toBe(cut.length > 0)
})

it.each(['reset', 'lost-response', 'hold'] as const)(
  '%s does not apply without an open connection',
  async (name) => {
    expect(await threeNodes().inject(at(0, name, 'n1'))).toHaveProperty('missed')
  },
)

it.each([
  ['one', true],
  ['one/2', true],
  ['one#1', true],
  ['ones', false],
])('a cut of the client "one" blocks the client ID %s: %s', (clientId, isCut) => {
  const table = new LinkTable()
  table.cut({ from: 'one' })
  expect(table.isCut(clientId, 'n1', 'client')).toBe(isCut)
})

it('clogs every target and nothing else', async () => {
  const { table, inject } = threeNodes()
  await inject(at(0, 'clog', 'all'), ['n2', 'n3'])
  expect(['n1', 'n2', 'n3'].filter((node) => table.isCut(node, 'app', 'client'))).toEqual([
    'n2',
    'n3',
  ])
})

const RETENTION = { name: 'retention.ms', value: '1000' }

it.each([
  [at(0, 'alter-topic', 't', { params: RETENTION }), true],
  [at(0, 'alter-topic', 't', { params: { ...RETENTION, value: 'soon' } }), false],
  [at(0, 'reassign-topic', 't', { params: { replicas: '1' } }), true],
  [at(0, 'reassign-topic', 't', { params: { replicas: '7' } }), false],
  [at(0, 'recreate-topic', 't'), true],
  [at(0, 'recreate-topic', 't'), false],
  [at(0, 'elect-preferred', 'cluster'), true],
  [at(0, 'client-pause', 'all'), true],
])('records whether %j applied: %s', async (fault, applies) => {
  const k = await startCluster({ brokers: 1, properties: { 'delete.topic.enable': applies } })
  onTestFinished(() => k.stop())
  const topics = [topic('t', { partitions: 1, rf: 1, minIsr: 1 })]
  const backend = await startExternalBackend({ ...failover.plan(1), topics }, k.bootstrapServers)
  onTestFinished(() => backend.close())
  await backend.prepare(topics)
  backend.clientPorts('client')

  backend.inject(fault)
  await expect.poll(() => backend.pending(), { timeout: 10_000 }).toBeNull()

  expect(backend.fired.map(({ isIdle }) => !isIdle)).toEqual([applies])
})
