// Builds what a trace reads: a cluster, its log files and the samples of its nodes.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { onTestFinished } from 'vitest'
import type { NodeStatus, ReplicaStatus } from '../../../../broker/index.ts'
import type {
  Observations,
  TracedCluster,
  TraceSample,
} from '../../../../dashboard/trace/traced-cluster.ts'
import { history } from '../../../support/fixture/recorded-history.ts'

export interface StatusSketch extends Partial<ReplicaStatus> {
  readonly topic?: string
  readonly leader?: number
  readonly metadataOffset?: number
  readonly groups?: readonly object[]
}

export function tracedCluster(parts: object = {}, run = history()): TracedCluster {
  return {
    options: {},
    history: run.traffic,
    events: run.events,
    memory: new Map(),
    fleet: fleetIn('data'),
    ...parts,
  } as never
}

/** Broker 1 has these log directories. */
export function fleetIn(...directories: string[]) {
  return { plans: [{ id: 0 }, { id: 1, directories }], visibleNodes: [], brokers: [] }
}

/** Returns a temporary directory with these files. */
export function directoryWith(files: Readonly<Record<string, string | Buffer>> = {}): string {
  const root = mkdtempSync(join(tmpdir(), 'kafkette-trace-'))
  onTestFinished(() => rmSync(root, { recursive: true }))

  for (const [name, contents] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true })
    writeFileSync(join(root, name), contents)
  }
  return root
}

/** A broker with a replica of `orders-0`, which is on brokers 1 and 2. */
export function statusOf(logEndOffset: number, sketch: StatusSketch = {}): NodeStatus {
  const { topic = 'orders', leader = 1, metadataOffset = 0, groups = [], ...replica } = sketch
  const partitions = [{ partition: 0, leader, leaderEpoch: 0, replicas: [1, 2], isr: [1, 2] }]
  const log = { logStartOffset: 0, logEndOffset, epochs: [[0, 0]] }

  return {
    quorum: { epoch: 0 },
    metadata: {
      offset: metadataOffset,
      brokers: [],
      topics: [{ name: topic, id: topic, partitions }],
    },
    replicas: [{ key: `${topic}-0`, topicId: topic, ...log, ...replica }],
    groups,
    transactions: [],
  } as never
}

/** The statuses are those of brokers 1, 2 and so on. */
export function sampleAt(atMs: number, ...statuses: (NodeStatus | null)[]): TraceSample {
  const nodes = statuses.map((status, index) => ({
    id: index + 1,
    address: '',
    process: 'running' as const,
    status,
  }))
  return { atMs, wallMs: atMs, nodes, workers: [], faults: [], blocking: [] }
}

export function observed(samples: readonly TraceSample[], startMs = 0): Observations {
  return {
    startMs,
    samples,
    wasThinned: false,
    workerEvents: [],
    arrivals: new WeakMap(),
    secrets: [],
  }
}
