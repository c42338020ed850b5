// The counts of a comparison, as a report shows them.
import { assert } from '../../../src/base/assert.ts'
import type { CheckReport } from '../report.ts'
import type { DeliveryExpectation } from '../scenario.ts'
import type { Delivery } from './delivery.ts'

const DESTROYED = 'destroyed by maintenance'

export interface Tally {
  readonly name: string
  readonly passed: boolean
  readonly isSink?: boolean
  readonly counts: Readonly<Record<string, number>>
}

/** After a stall, a record without an output is not known to be lost. */
export function tallyOf(delivery: Delivery, result: 'passed' | 'violated' | 'stalled'): Tally {
  const passed = result === 'passed'
  const { target, inputs, wrong, deadLettered, unexpected, destroyed } = delivery
  const { guarantee, cluster, values } = target.comparison as DeliveryExpectation
  const place = `${target.name}${cluster === undefined ? '' : ` on ${cluster}`}`

  if (target.isFinal) {
    const keys = target.model?.finals?.size ?? 0
    return {
      name: `final values in ${place}`,
      passed,
      counts: { 'input records': inputs, keys, wrong: wrong.length },
    }
  }

  assert(
    delivery.lost.length + (destroyed?.length ?? 0) + deadLettered <= inputs,
    'An input counts as at most one of missing, destroyed and dead-lettered',
  )

  const counts = {
    'input records': inputs,
    'output records': delivery.outputs,
    [result === 'stalled' ? 'outstanding' : 'missing']: delivery.lost.length,
    ...(destroyed !== undefined && { [DESTROYED]: destroyed.length }),
    duplicated: delivery.duplicated.length,
    ...(guarantee === 'ordered' && { 'out of order': delivery.reordered.length }),
    ...(values !== undefined && { 'with a wrong value': wrong.length }),
    ...(deadLettered > 0 && { 'in a dead letter topic instead': deadLettered }),
    ...(unexpected.length > 0 && { 'without an input': unexpected.length }),
  }
  return { name: `${guarantee} delivery to ${place}`, passed, isSink: target.isSink, counts }
}

/** Adds up the tallies of a schedule's parts. Returns none if any part lacks a tally. */
export function addTallies([
  first = [],
  ...others
]: readonly (readonly Tally[])[]): readonly Tally[] {
  if (others.some(({ length }) => length !== first.length)) return []

  return first.map((tally, index) => {
    const all = [tally, ...others.flatMap((part) => part[index] ?? [])]
    const counts: Record<string, number> = {}
    for (const [label, count] of all.flatMap((each) => Object.entries(each.counts))) {
      counts[label] = (counts[label] ?? 0) + count
    }
    return { name: tally.name, passed: all.every(({ passed }) => passed), counts }
  })
}

export function checkOf({ name, passed, counts }: Tally): CheckReport {
  const parts = Object.entries(counts).map(([label, count]) => `${count} ${label}`)
  const destroyed = counts[DESTROYED]
  return { name, passed, detail: parts.join(', '), ...(destroyed !== undefined && { destroyed }) }
}
