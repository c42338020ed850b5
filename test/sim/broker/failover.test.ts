// A simulated cluster survives a crash of the partition leader under acks=all load, and the same
// seed produces the same trace.
import { describe, expect, it } from 'vitest'
import { withForbiddenGlobals } from '../../support/sim/forbidden-globals.ts'
import { simFailover } from '../../support/sim/sim-failover.ts'

describe('failover in simulation', () => {
  it('elects a leader from the ISR and loses no acknowledged record', () => {
    const { acked, log, oldLeader, newLeader, isr } = withForbiddenGlobals(() =>
      simFailover(1, { losesUnsynced: false }),
    )
    expect(newLeader).not.toBe(oldLeader)
    expect(isr.toSorted((a, b) => a - b)).toEqual([1, 2, 3])
    expect(acked.filter((value) => !log.includes(value))).toEqual([])
  })

  it('survives a power cut of the leader that loses its unsynced tail', () => {
    const { acked, log, newLeader, oldLeader } = simFailover(2, { losesUnsynced: true })
    expect(newLeader).not.toBe(oldLeader)
    expect(acked.filter((value) => !log.includes(value))).toEqual([])
  })

  it('gives the same trace for the same seed, also after another seed in between', () => {
    const first = simFailover(7, { losesUnsynced: false })
    const other = simFailover(8, { losesUnsynced: false })
    const again = simFailover(7, { losesUnsynced: false })
    expect(again.rows).toBe(first.rows)
    expect(again.hash).toBe(first.hash)
    expect(other.hash).not.toBe(first.hash)
  })
})
