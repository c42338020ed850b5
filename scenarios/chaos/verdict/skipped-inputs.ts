// An application that stores offsets or processed IDs skips the input that an earlier run has had.
// One history cannot tell that from a loss, so these rules compare it with a repeat without faults.
import { fetchesOf } from '../../../failures/history/journal/index.ts'
import { attempt } from '../../../src/base/attempt.ts'
import { eventsOf, type History } from '../history/history.ts'
import { routesOf } from './compare-contents.ts'
import { HistoryFindings, type Gap } from './findings.ts'
import { EvidenceIndex } from './record-history.ts'
import type { Rules } from './rules.ts'

/** If a repeat skips this many more inputs at the start of a partition, that is no coincidence. */
const CONVINCING_SKIPS = 10

/** The inputs of one partition, by what became of them in one output. */
export interface RouteSkips {
  /** Identifies the output. */
  readonly place: string
  readonly partition: number
  readonly delivered: number
  /** The inputs that were passed over and never sent: before the first delivered one, and after it. */
  readonly leading: number
  readonly later: number
}

export interface Skips {
  readonly routes: readonly RouteSkips[]
  /** Whether the application had input, and a topic had no output of it. A sink shows its old rows. */
  readonly isSilent: boolean
  /** Whether it began at an offset that the input did not have yet. */
  readonly hasFetchedBeyondLog: boolean
}

export const NO_SKIPS: Skips = { routes: [], isSilent: false, hasFetchedBeyondLog: false }

export function findSkips(history: History, rules: Rules, hasFetchedBeyondLog: boolean): Skips {
  // A run may have ended before its first reading, or because its inputs have no unique IDs.
  const findings = attempt(() => new HistoryFindings(history, rules))
  if (findings === null || rules.app === 'connectors') return NO_SKIPS

  const { deliveries, gaps } = findings
  const indexes = rules.targets.map((target) => new EvidenceIndex(history, target))
  // An application that stores its offsets need not commit at all.
  const neverCommits = eventsOf(history, 'commit').length === 0
  const wasPassedOver = ({ record, isReleased, isOvertaken }: Gap): boolean =>
    isReleased ||
    isOvertaken ||
    (neverCommits && fetchesOf(history.events, record.input).length > 0)

  const routes = routesOf(deliveries)
    .filter(({ partition }) => partition >= 0)
    .map(({ key, target, place, partition }) => {
      const delivered = (deliveries[target]?.delivered ?? [])
        .filter(({ input }) => input.partition === partition)
        .filter(({ outputs }) => outputs.some(({ topic }) => topic === place))
      const skipped = gaps
        .filter((gap) => gap.route.key === key && wasPassedOver(gap))
        .filter(
          ({ record }) =>
            !indexes[target]?.copiesOf(record.id).some(({ topic }) => topic === place),
        )

      const firstOffset = delivered[0]?.input.offset ?? Infinity
      const leading = skipped.filter(({ record }) => record.input.offset < firstOffset).length
      return {
        place: `${target} ${place}`,
        partition,
        delivered: delivered.length,
        leading,
        later: skipped.length - leading,
      }
    })

  const isSilent =
    routes.length > 0 &&
    deliveries.some(
      ({ delivered, target }) => delivered.length === 0 && !target.isFinal && !target.isSink,
    )
  return { routes, isSilent, hasFetchedBeyondLog }
}

/**
 * The outputs whose missing records an earlier run could explain. Stored offsets affect only the
 * start of a partition, and stored IDs can affect any input if the runs have the same IDs.
 */
export function findSuspectPlaces({ routes }: Skips, repeatsIds: boolean): readonly string[] {
  const suspects = routes.filter(({ leading, later }) => leading > 0 || (repeatsIds && later > 0))
  return [...new Set(suspects.map(({ place }) => place))]
}

/** Whether the repeat skipped the inputs that the first run had delivered. A bug skips the same ones again. */
export function skipsDelivered(first: Skips, repeat: Skips, place: string): boolean {
  const after = repeat.routes.filter((route) => route.place === place)
  if (after.every(({ delivered }) => delivered === 0))
    return after.some(({ leading }) => leading > 0)

  return first.routes
    .filter((route) => route.place === place && route.delivered > 0)
    .some(({ partition, delivered, leading }) => {
      const more = Math.min(CONVINCING_SKIPS, Math.ceil(delivered / 2))
      return after.some((route) => route.partition === partition && route.leading >= leading + more)
    })
}
