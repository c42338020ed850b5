// The checks of a dynamic quorum judge commits, elections and changes by the voters in the log.
import { describe, expect, it } from 'vitest'
import { voterSetRecord } from '../../../../../broker/controller/quorum/control-records.ts'
import { SUPPORTED_KRAFT_VERSIONS, VoterSet } from '../../../../../broker/index.ts'
import { metadataRecord } from '../../../../../src/wire/metadata-record.ts'
import { writeBatch } from '../../../../../src/wire/record-batch.ts'
import { StateBench } from '../../../../support/simulator/state-bench.ts'

const NO_OP = metadataRecord('NoOpRecord', {})

function diskOf(id: number, generation = 0): string {
  return `${id}${generation}cdefghijklmnopqrstuA`
}

/** Nodes 1 to 3 are the voters, and node 1 leads epoch 1. It has committed the voter set. */
class DynamicBench {
  readonly disks = new Map([1, 2, 3, 4].map((id) => [id, diskOf(id)]))
  readonly bench = new StateBench({
    nodes: 4,
    cluster: {
      initialVoters: new Map([1, 2, 3].map((id) => [id, diskOf(id)])),
      directoryId: (id) => this.disks.get(id) ?? null,
    },
  })

  constructor() {
    this.elect(1, 1, [1, 2])
    this.change(1, [1, 2, 3])
    this.bench.replicate(1, 2)
    this.bench.replicate(1, 3)
    this.bench.commit(1, 1)
  }

  elect(candidate: number, epoch: number, granting: readonly number[]): void {
    for (const id of granting) {
      Object.assign(this.bench.node(id).quorum, { epoch, votedFor: candidate })
      this.bench.emit(id, 'quorum.voted', { epoch, candidate })
    }
    this.bench.elect(candidate, epoch, granting)
  }

  /** Appends a voter set with the nodes' current disks. */
  change(leaderId: number, ids: readonly number[]): void {
    const { quorum } = this.bench.node(leaderId)
    const voters = ids.map((id) => ({
      id,
      directoryId: this.disks.get(id)!,
      endpoints: [],
      kraftVersions: SUPPORTED_KRAFT_VERSIONS,
    }))
    const records = [voterSetRecord(new VoterSet(voters))]
    const batch = writeBatch({ records, timestampMs: 1, isControl: true })
    quorum.log.appendAsLeader(batch, { leaderEpoch: quorum.epoch, nowMs: 1, origin: 'raft' })

    quorum.isVoter = ids.includes(leaderId)
    this.bench.emit(leaderId, 'quorum.voters-changed', { voters: ids })
    this.bench.look(leaderId)
  }

  /** Node 3 gets another directory ID. It keeps its log, as if it had fetched that again. */
  replaceDisk(): void {
    this.disks.set(3, diskOf(3, 1))
    const { quorum } = this.bench.node(3)
    quorum.isVoter = false
    const loss = { lostDisk: true, lostTail: false }
    for (const check of this.bench.checks) check.onStart?.(this.bench.node(3), loss)
  }

  get excusesOutage(): boolean {
    return this.bench.checks.some((check) => check.excusesOutage?.() === true)
  }
}

describe('safe-voter-changes', () => {
  it('allows one change, and rejects a second before the first is committed', () => {
    const quorum = new DynamicBench()
    quorum.change(1, [1, 2, 3, 4])
    expect(quorum.bench.messages).toEqual([])

    quorum.change(1, [1, 2, 4])
    expect(quorum.bench.broken).toEqual(['safe-voter-changes'])
  })

  it('rejects a change by a leader that has not committed in its epoch', () => {
    const quorum = new DynamicBench()
    quorum.elect(2, 2, [2, 3])
    quorum.change(2, [2, 3])
    expect(quorum.bench.broken).toEqual(['safe-voter-changes'])
  })

  it('counts a replaced disk as two changes', () => {
    const quorum = new DynamicBench()
    quorum.replaceDisk()
    quorum.change(1, [1, 2, 3])
    expect(quorum.bench.broken).toEqual(['safe-voter-changes'])
  })
})

describe('majorities', () => {
  it('majority-commit: a leader that has removed itself does not count', () => {
    const quorum = new DynamicBench()
    const { bench } = quorum
    quorum.change(1, [2, 3])
    bench.emit(2, 'quorum.voters-changed', { voters: [2, 3] })
    bench.replicate(1, 2)
    bench.commit(1, 2)
    expect(bench.broken[0]).toBe('majority-commit')
  })

  it('majority-commit: a new disk does not count as the former voter', () => {
    const quorum = new DynamicBench()
    const { bench } = quorum
    quorum.replaceDisk()
    bench.write(1, 1, [NO_OP])
    bench.replicate(1, 3)
    bench.commit(1, 2)
    expect(bench.broken).toEqual(['majority-commit'])
  })

  it('majority-election: neither an observer nor a new disk has a vote', () => {
    const quorum = new DynamicBench()
    quorum.replaceDisk()
    quorum.elect(2, 2, [2, 3, 4])
    expect(quorum.bench.broken).toEqual(['majority-election'])
  })
})

it('voters-match-log: a node that does not switch to the voters that it has fetched', () => {
  const quorum = new DynamicBench()
  quorum.change(1, [1, 2, 3, 4])
  quorum.bench.replicate(1, 2)
  expect(quorum.bench.broken).toEqual(['voters-match-log'])
})

it('voters-match-log does not apply to a node that has left the quorum after a disk error', () => {
  const quorum = new DynamicBench()
  quorum.change(1, [1, 2, 3, 4])
  quorum.bench.emit(2, 'quorum.failed', { epoch: 1, error: 'EIO' })
  quorum.bench.replicate(1, 2)
  expect(quorum.bench.messages).toEqual([])
})

it('excuses an outage only if half of the voters have lost their disks', () => {
  const quorum = new DynamicBench()
  quorum.change(1, [1, 3])
  expect(quorum.excusesOutage).toBe(false)

  quorum.replaceDisk()
  expect(quorum.excusesOutage).toBe(true)

  const spare = new DynamicBench()
  spare.replaceDisk()
  expect(spare.excusesOutage).toBe(false)
})
