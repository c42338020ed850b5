// The view of a history from which violations are explained.
import type { Evidence, Shutdown } from '../history/evidence.ts'
import { reportOf } from '../history/fault-record.ts'
import type { ExtraRecord, History } from '../history/history.ts'
import { listShutdowns } from '../history/processes.ts'
import type { FaultReport } from '../report.ts'
import type { ScheduledFault } from '../scenario.ts'
import type { Rules } from './rules.ts'

export interface RunEvidence {
  readonly evidence: readonly Evidence[]
  readonly faults: readonly FaultReport[]
  /** False if the evidence lacks requests, because brokers ran in other processes or clusters. */
  readonly hasRequests: boolean
  /** Whether the application consists of connectors, whose bugs have other causes. */
  readonly isConnect?: boolean
  readonly extras?: readonly ExtraRecord[]
  /** When a service accepted each ID of its workload. */
  readonly acceptedMs?: ReadonlyMap<string, number>
  readonly shutdowns?: readonly Shutdown[]
  /** The numbers of the faults that make a dependency or the registry fail. */
  readonly dependencyFaults?: readonly number[]
  /** The numbers of the faults that reassign the partitions of a running instance. */
  readonly rebalanceFaults?: readonly number[]
  /** The whole history, and the targets that its lists of outputs belong to. */
  readonly history?: History
  readonly targets?: Rules['targets']
}

export function evidenceOf(history: History, { hasRequests, app, targets }: Rules): RunEvidence {
  const { events, faults, contents } = history
  const numbersOf = (...names: readonly ScheduledFault['fault'][]): readonly number[] =>
    faults.flatMap(({ fault, number }) => (names.includes(fault.fault) ? number : []))

  return {
    history,
    targets,
    evidence: events,
    faults: faults.map(reportOf),
    hasRequests,
    isConnect: app === 'connectors',
    extras: contents.extras,
    acceptedMs: contents.acceptedMs,
    shutdowns: listShutdowns(history),
    dependencyFaults: numbersOf('dependency', 'registry-outage'),
    rebalanceFaults: numbersOf('scale-out', 'scale-in', 'rebalance'),
  }
}
