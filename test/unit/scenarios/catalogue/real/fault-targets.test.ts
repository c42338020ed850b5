import { describe, expect, it } from 'vitest'
import type { ClusterSnapshot } from '../../../../../scenarios/catalogue/real/cluster-watch.ts'
import {
  checkPlatformSupports,
  unsupportedFaults,
} from '../../../../../scenarios/catalogue/real/process-capabilities.ts'
import {
  hostOf,
  nodeNameOf,
  resolveOnProcesses,
} from '../../../../../scenarios/catalogue/real/node-layout.ts'
import type { ProcessNode } from '../../../../../scenarios/catalogue/real/process-node.ts'
import { failover } from '../../../../../scenarios/catalogue/replication/failover.ts'
import { at } from '../../../../../scenarios/catalogue/lib/plan-builders.ts'
import { override } from '../../../../support/ports/windows-fs.ts'

const nodes = [1, 2, 3].map((id) => ({ id, name: `n${id}`, isVoter: id < 3 }) as ProcessNode)
const snapshot: ClusterSnapshot = {
  polledAtMs: 1,
  controller: 2,
  responding: [1, 2, 3],
  unfenced: [1, 2, 3],
  partitions: new Map([
    [
      't-0',
      { topic: 't', partition: 0, leader: 2, leaderEpoch: 4, replicas: [2, 1, 3], isr: [2, 3] },
    ],
    // The groups `g` and `h` belong to partitions 1 and 0.
    ...[-1, 3].map((leader, partition) => {
      const state = { partition, leader, leaderEpoch: 0, replicas: [3], isr: [3] }
      return [`__consumer_offsets-${partition}`, { topic: '__consumer_offsets', ...state }] as const
    }),
  ]),
}

describe('fault targets on real processes', () => {
  it.each([
    ['leader(t-0)', ['n2']],
    ['leader(t-9)', []],
    ['follower(t-0,0)', ['n3']],
    ['follower(t-0,1)', ['n1']],
    ['replica(t-0,1)', ['n1']],
    ['controller', ['n2']],
    ['other-controller(0)', ['n1']],
    ['coordinator(g)', ['n3']],
    ['coordinator(h)', []],
    ['txn-coordinator(g)', []],
    ['any-broker(4)', ['n2']],
    ['all', ['n1', 'n2', 'n3']],
    ['b3', ['n3']],
    ['c1', ['n1']],
    ['n2', ['n2']],
    ['producer-1', ['producer-1']],
    ['n9', []],
    ['nonsense(', []],
  ])('%s is %j', (target, names) => {
    expect(resolveOnProcesses(target, nodes, snapshot, ['producer-1'])).toEqual(names)
  })

  it('maps the client IDs of Kafkette and Apache Kafka nodes to their hosts', () => {
    expect(
      ['raft-client-2', 'broker-3-fetcher-0', 'broker-1-to-controller', '2'].map(hostOf),
    ).toEqual(['n2', 'n3', 'n1', 'n2'])
    expect(['producer-1', 'watch', ''].map(hostOf)).toEqual(['producer-1', 'watch', ''])
    expect(nodeNameOf('reader')).toBeNull()
  })

  it('lists the faults that processes and external clusters do not support', () => {
    const plan = failover.plan(1)
    const faults = [
      ...plan.faults,
      at('1s', 'disk-full', 'n1'),
      at('1s', 'lying-fsync', 'n1'),
      at('1s', 'alter-topic', 'controller'),
    ]
    expect(unsupportedFaults({ ...plan, faults }, 'processes')).toEqual([
      'lying-fsync',
      'disk-full',
    ])
    expect(unsupportedFaults({ ...plan, faults }, 'disks')).toEqual(['lying-fsync'])
    expect(unsupportedFaults({ ...plan, faults }, 'clients-only')).toEqual([
      'crash',
      'lying-fsync',
      'disk-full',
    ])
    expect(unsupportedFaults(plan, 'processes')).toEqual([])
  })
})

it('skips the faults that need signals on Windows, and rejects a plan without any other', () => {
  const faults = [at('1s', 'pause', 'n1'), at('1s', 'stop', 'n1'), at('1s', 'slow-node', 'n1')]
  const plan = { ...failover.plan(1), faults }
  override(process, { platform: 'win32' })

  expect(unsupportedFaults(plan, 'disks')).toEqual(['pause', 'slow-node'])
  expect(() => checkPlatformSupports(plan, 'disks')).not.toThrow()
  expect(() => checkPlatformSupports(plan, 'processes')).toThrow('was not tested, because Windows')
})
