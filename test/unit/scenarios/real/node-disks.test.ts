import { describe, expect, it } from 'vitest'
import { NodeDisks } from '../../../../scenarios/real/node-disks.ts'

describe('the disks of a node', () => {
  it('excuse its end only in a life in which its first directory has failed', () => {
    const disks = new NodeDisks(2)
    disks.break({ delayMs: 10 })
    disks.break({ fails: 'write', directory: 2 })
    disks.break({ full: true })
    disks.onHit(1)
    disks.onHit(2)
    expect(disks.hasFailed).toBe(false)
    disks.onHit(3)
    expect(disks.hasFailed).toBe(true)
    disks.beginIncarnation()
    expect(disks.hasFailed).toBe(false)
  })

  it('are whole again when a single failure was felt', () => {
    const disks = new NodeDisks(1)
    disks.breakOnce({ fails: 'sync' })
    expect(disks.names()).toHaveLength(1)
    disks.onHit(1)
    expect(disks.names()).toEqual([])
  })
})
