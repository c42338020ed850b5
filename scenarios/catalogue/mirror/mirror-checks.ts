// Judges the mirroring scenarios. Every order has a unique value, which identifies its copies.
import type { Figures } from '../../chaos/index.ts'
import { compareRecords, type RecordComparison } from '../../../src/base/compare-records.ts'
import { listOf } from '../lib/expectation.ts'
import { verify, verifyNone, type EvidenceChecks } from '../lib/program-checks.ts'

export const CHECKS = {
  failoverHasStakes: 'the primary is lost with both unmirrored and unprocessed orders',
  prefix: 'the remote topic is a prefix of the source topic',
  lagPredictsLoss: 'the last replication lag equals the loss',
  noSkip: 'no mirrored order is skipped',
  boundedReplay: 'only orders after the last checkpoint are reprocessed',
  bothLag: 'both flows lag during the outage',
  noGap: 'each remote topic has every order, in order',
  noLoop: 'no order is mirrored back to its origin',
  equalCounts: 'the consumers on both clusters receive every order once',
  takeover: 'the surviving workers take over the source tasks',
  noDuplicates: 'the exactly-once flow writes no duplicates',
} as const

export interface Order {
  readonly partition: number
  readonly offset: number
  readonly value: string
}

/** A remote topic's records, in offset order within each partition. */
export interface RemoteTopic {
  /** Names the topic and its cluster in the report. */
  readonly name: string
  /** The acknowledged orders of the source topic. */
  readonly originals: readonly Order[]
  readonly copies: readonly Order[]
}

export interface FailoverEvidence {
  readonly remote: RemoteTopic
  /** The replication lag just before the primary was lost. */
  readonly lag: number
  readonly checkpoints: readonly { readonly partition: number; readonly upstreamOffset: number }[]
  readonly processedOnPrimary: readonly string[]
  readonly processedOnBackup: readonly string[]
}

export const FAILOVER_CHECKS: EvidenceChecks<FailoverEvidence> = {
  [CHECKS.failoverHasStakes]: (evidence) => {
    const [unmirrored, pending] = [compare(evidence.remote).missing, pendingOf(evidence)]
    return verify(
      unmirrored.length > 0 && pending.length > 0,
      `${unmirrored.length} not mirrored, ${pending.length} mirrored but not processed`,
    )
  },
  [CHECKS.prefix]: ({ remote }) => {
    const deviation = firstDeviation(remote)
    return verify(deviation === null, deviation ?? `${remote.copies.length} records`)
  },
  [CHECKS.lagPredictsLoss]: ({ remote, lag }) => {
    const { length } = compare(remote).missing
    return verify(lag === length, `a lag of ${lag}, ${length} lost`)
  },
  [CHECKS.noSkip]: (evidence) => {
    const pending = pendingOf(evidence)
    const skipped = compareRecords(pending, evidence.processedOnBackup).missing
    return verifyNone(skipped, `${pending.length} were processed only on the backup`)
  },
  [CHECKS.boundedReplay]: (evidence) => {
    const reprocessed = reprocessedOf(evidence)
    const tooOld = reprocessed.filter((order) =>
      evidence.checkpoints.some(
        ({ partition, upstreamOffset }) =>
          partition === order.partition && order.offset < upstreamOffset,
      ),
    )
    return verifyNone(valuesOf(tooOld), `${reprocessed.length} reprocessed`)
  },
}

export function failoverFigures(evidence: FailoverEvidence): Figures {
  const { remote, processedOnPrimary, processedOnBackup } = evidence
  const processed = [...processedOnPrimary, ...processedOnBackup]
  return {
    'acknowledged on the primary': remote.originals.length,
    'not yet mirrored': compare(remote).missing.length,
    'processed on the primary': new Set(processedOnPrimary).size,
    'processed on the backup': new Set(processedOnBackup).size,
    reprocessed: reprocessedOf(evidence).length,
    'never processed': compareRecords(valuesOf(remote.originals), processed).missing.length,
  }
}

/** The orders that were mirrored, but not processed on the primary. */
function pendingOf({ remote, processedOnPrimary }: FailoverEvidence): readonly string[] {
  return compareRecords([...new Set(valuesOf(remote.copies))], processedOnPrimary).missing
}

function reprocessedOf(evidence: FailoverEvidence): readonly Order[] {
  const [before, after] = [
    new Set(evidence.processedOnPrimary),
    new Set(evidence.processedOnBackup),
  ]
  return evidence.remote.originals.filter(({ value }) => before.has(value) && after.has(value))
}

export interface ActiveSite {
  readonly alias: string
  /** The copy of the other cluster's orders. */
  readonly remote: RemoteTopic
  /** The lag of the flow into this cluster at the end of the outage. */
  readonly lag: number
  /** The topics on this cluster, other than the original, that contain its own orders. */
  readonly loopedTopics: readonly string[]
  /** The values that a consumer of the local and the remote topic received. */
  readonly consumed: readonly string[]
}

export const ACTIVE_ACTIVE_CHECKS: EvidenceChecks<readonly ActiveSite[]> = {
  [CHECKS.bothLag]: (sites) =>
    verify(
      sites.every(({ lag }) => lag > 0),
      sites.map(({ remote, lag }) => `${remote.name} by ${lag} records`).join(', '),
    ),
  [CHECKS.noGap]: verifyNoGap,
  [CHECKS.noLoop]: (sites) =>
    verifyNone(
      sites.flatMap(({ alias, loopedTopics }) => loopedTopics.map((name) => `${name} on ${alias}`)),
    ),
  [CHECKS.equalCounts]: (sites) => {
    const all = sites.flatMap(({ remote }) => valuesOf(remote.originals))
    // The flows are at-least-once, so a consumer also receives the repeats in the remote topic.
    const repeatsOf = ({ remote }: ActiveSite): readonly string[] =>
      valuesOf(compare(remote).duplicated)

    const hasAllOnce = (site: ActiveSite): boolean => {
      const expected = [...all, ...repeatsOf(site)]
      const { missing } = compareRecords(expected, site.consumed)
      return site.consumed.length === expected.length && missing.length === 0
    }

    const counts = sites.map((site) => {
      const { length } = repeatsOf(site)
      const repeats = length === 0 ? '' : ` (MirrorMaker repeated ${length})`
      return `${site.consumed.length} of ${all.length} on ${site.alias}${repeats}`
    })
    return verify(sites.every(hasAllOnce), counts.join(', '))
  },
}

export function activeActiveFigures(sites: readonly ActiveSite[]): Figures {
  return Object.fromEntries(
    sites.flatMap(({ alias, remote, consumed }) => [
      [`expected in ${remote.name}`, remote.originals.length],
      [`found in ${remote.name}`, remote.copies.length],
      [`consumed on ${alias}`, consumed.length],
    ]),
  )
}

export interface InterruptedFlow {
  readonly remote: RemoteTopic
  /** The records that the surviving worker mirrored. It had no source task before the kill. */
  readonly takenOver: number
  /** The records that only read_uncommitted consumers see. */
  readonly aborted: number
}

export type InterruptedFlows = readonly [atLeastOnce: InterruptedFlow, exactlyOnce: InterruptedFlow]

export const WORKER_LOSS_CHECKS: EvidenceChecks<InterruptedFlows> = {
  [CHECKS.takeover]: (flows) =>
    verify(
      flows.every(({ takenOver }) => takenOver > 0),
      `they mirrored ${flows.map(({ takenOver }) => takenOver).join(' and ')} records`,
    ),
  [CHECKS.noGap]: verifyNoGap,
  [CHECKS.noDuplicates]: ([, { remote }]) =>
    verifyNone(valuesOf(compare(remote).duplicated), `${remote.copies.length} records`),
}

export function workerLossFigures([atLeastOnce, { remote, aborted }]: InterruptedFlows): Figures {
  return {
    acknowledged: remote.originals.length,
    'duplicates with at-least-once': compare(atLeastOnce.remote).duplicated.length,
    'duplicates with exactly-once': compare(remote).duplicated.length,
    'aborted records with exactly-once': aborted,
  }
}

function verifyNoGap(flows: readonly { readonly remote: RemoteTopic }[]): string {
  const problems = flows.flatMap(({ remote }) => {
    const missing = valuesOf(compare(remote).missing)
    return missing.length > 0
      ? `${remote.name} lacks ${listOf(missing)}`
      : (firstDeviation(remote) ?? [])
  })
  return verify(problems.length === 0, problems.join('; '))
}

/** Null if each partition, without its duplicates, is a prefix of the source partition. */
function firstDeviation({ name, originals, copies }: RemoteTopic): string | null {
  const sources = Map.groupBy(originals, ({ partition }) => partition)
  for (const [partition, records] of Map.groupBy(copies, (copy) => copy.partition)) {
    const found = valuesOf(records)
    const prefix = valuesOf(sources.get(partition) ?? []).slice(0, new Set(found).size)
    const { unexpected, reordered } = compareRecords(prefix, found)
    const misplaced = unexpected[0] ?? reordered[0]?.record
    if (misplaced !== undefined)
      return `${misplaced} is out of place in partition ${partition} of ${name}`
  }
  return null
}

function compare({ originals, copies }: RemoteTopic): RecordComparison<Order> {
  return compareRecords(originals, copies, { by: ({ value }) => value })
}

function valuesOf(orders: readonly Order[]): readonly string[] {
  return orders.map(({ value }) => value)
}
