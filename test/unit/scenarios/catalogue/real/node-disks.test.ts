import { describe, expect, it } from 'vitest'
import { NodeDisks } from '../../../../../scenarios/catalogue/real/node-disks.ts'

describe('NodeDisks', () => {
  it('reports a fatal failure only for the first directory and the current incarnation', () => {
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

  it('removes a one-time fault after its first hit', () => {
    const disks = new NodeDisks(1)
    disks.breakOnce({ fails: 'sync' })
    expect(disks.names()).toHaveLength(1)
    disks.onHit(1)
    expect(disks.names()).toEqual([])
  })
})
