// The schedule of `--faults maintenance`, which is derived from the cluster's fault definitions.
import {
  FAULTS,
  isMaintenance,
  kindOfName,
  type FaultDefinition,
} from '../../../failures/faults/index.ts'
import type { ScheduledFault } from '../scenario.ts'
import { MAINTENANCE_KINDS } from './fault-kinds.ts'

/** Each upgrade gets a further part, because it is the longest fault and needs an older release. */
const SHARED_PARTS = 4
const MAX_INDEX = 1000

/** Returns undefined unless `name` is the name of a maintenance fault. */
export function findMaintenance(name: unknown): FaultDefinition | undefined {
  const kind = kindOfName(name)
  return kind !== undefined && isMaintenance(kind) ? FAULTS[kind] : undefined
}

/** Every variant of the maintenance faults among these kinds. */
export function rehearsalOf(kinds: ReadonlySet<string>, seed: number): readonly ScheduledFault[] {
  const target = `any-broker(${seed % MAX_INDEX})`
  let shared = 0
  let upgrades = 0

  return MAINTENANCE_KINDS.filter((kind) => kinds.has(kind)).flatMap((kind) => {
    const { needs = [], targets, variants = [undefined] } = findMaintenance(kind) ?? {}

    return variants.map((params) => {
      const part = needs.includes('releases')
        ? SHARED_PARTS + (upgrades += 1)
        : (shared++ % SHARED_PARTS) + 1
      const own = { ...(params && { params }), ...(targets === 'one-node' && { target }) }
      return { fault: kind, kind, part, optional: true, ...own } as ScheduledFault
    })
  })
}
