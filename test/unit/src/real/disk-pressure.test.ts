import { describe, expect, it } from 'vitest'
import { DiskPressure } from '../../../../src/real/disk-pressure.ts'

const MIB = 1024 * 1024

function vmstat(dirty: number, writeback: number): string {
  return `nr_dirty_threshold 200000\nnr_dirty ${dirty}\nnr_writeback ${writeback}\nnr_dirty_background_threshold 100000\n`
}

describe('DiskPressure', () => {
  it.each([
    ['an idle disk', vmstat(50_000, 10), 0, false],
    ['a system without the statistics', '', 0, false],
    ['writeback in progress', vmstat(0, 20_000), 0, true],
    ['writeback that is about to start', vmstat(95_000, 0), 0, true],
    ['a slow write', '', 100, true],
  ])('judges %s once 32 MiB are written', (_name, text, blockedMs, isBusy) => {
    let nowMs = 0
    const pressure = new DiskPressure(
      () => text,
      () => nowMs,
    )
    pressure.onWrite(MIB, blockedMs)
    expect(pressure.isBusy).toBe(false)
    pressure.onWrite(31 * MIB, 0)
    expect(pressure.isBusy).toBe(isBusy)
    nowMs += 10_000
    expect(pressure.isBusy).toBe(false)
  })
})
