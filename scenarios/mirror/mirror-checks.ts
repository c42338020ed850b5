// Judges the mirroring scenarios. Every order has a unique value, which identifies its copies.
import type { Check } from '../lib/checks.ts'
import { listOf } from '../lib/outcome.ts'
import type { ScenarioResult } from '../lib/scenario.ts'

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

export function judgeFailover(evidence: FailoverEvidence): ScenarioResult {
  const { remote, lag, checkpoints } = evidence
  const before = new Set(evidence.processedOnPrimary)
  const after = new Set(evidence.processedOnBackup)
  const unmirrored = missingFrom(remote)
  const pending = [...new Set(valuesOf(remote.copies))].filter((value) => !before.has(value))
  const skipped = pending.filter((value) => !after.has(value))
  const reprocessed = remote.originals.filter(({ value }) => before.has(value) && after.has(value))
  const tooOld = reprocessed.filter((order) =>
    checkpoints.some(
      ({ partition, upstreamOffset }) =>
        partition === order.partition && order.offset < upstreamOffset,
    ),
  )
  const deviation = firstDeviation(remote)
  return {
    figures: {
      'acknowledged on the primary': remote.originals.length,
      'not yet mirrored': unmirrored.length,
      'processed on the primary': before.size,
      'processed on the backup': after.size,
      reprocessed: reprocessed.length,
      'never processed': remote.originals.filter(
        ({ value }) => !before.has(value) && !after.has(value),
      ).length,
    },
    checks: [
      check(
        CHECKS.failoverHasStakes,
        unmirrored.length > 0 && pending.length > 0,
        `${unmirrored.length} not mirrored, ${pending.length} mirrored but not processed`,
      ),
      check(CHECKS.prefix, deviation === null, deviation ?? `${remote.copies.length} records`),
      check(
        CHECKS.lagPredictsLoss,
        lag === unmirrored.length,
        `a lag of ${lag}, ${unmirrored.length} lost`,
      ),
      checkNone(CHECKS.noSkip, skipped, `${pending.length} were processed only on the backup`),
      checkNone(CHECKS.boundedReplay, valuesOf(tooOld), `${reprocessed.length} reprocessed`),
    ],
  }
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

export function judgeActiveActive(sites: readonly ActiveSite[]): ScenarioResult {
  const all = sites.flatMap(({ remote }) => valuesOf(remote.originals))
  const hasAllOnce = ({ consumed }: ActiveSite): boolean =>
    consumed.toSorted().join() === all.toSorted().join()
  const looped = sites.flatMap(({ alias, loopedTopics }) =>
    loopedTopics.map((topic) => `${topic} on ${alias}`),
  )
  return {
    figures: Object.fromEntries(
      sites.flatMap(({ alias, remote, consumed }) => [
        [`expected in ${remote.name}`, remote.originals.length],
        [`found in ${remote.name}`, remote.copies.length],
        [`consumed on ${alias}`, consumed.length],
      ]),
    ),
    checks: [
      check(
        CHECKS.bothLag,
        sites.every(({ lag }) => lag > 0),
        sites.map(({ remote, lag }) => `${remote.name} by ${lag} records`).join(', '),
      ),
      checkNoGap(sites.map(({ remote }) => remote)),
      checkNone(CHECKS.noLoop, looped, ''),
      check(
        CHECKS.equalCounts,
        sites.every(hasAllOnce),
        sites
          .map(({ alias, consumed }) => `${consumed.length} of ${all.length} on ${alias}`)
          .join(', '),
      ),
    ],
  }
}

export interface InterruptedFlow {
  readonly remote: RemoteTopic
  /** The records that the surviving worker mirrored. It had no source task before the kill. */
  readonly takenOver: number
  /** The records that only read_uncommitted consumers see. */
  readonly aborted: number
}

export function judgeWorkerLoss(
  atLeastOnce: InterruptedFlow,
  exactlyOnce: InterruptedFlow,
): ScenarioResult {
  const { remote, aborted } = exactlyOnce
  const duplicates = duplicatesIn(remote)
  return {
    figures: {
      acknowledged: remote.originals.length,
      'duplicates with at-least-once': duplicatesIn(atLeastOnce.remote).length,
      'duplicates with exactly-once': duplicates.length,
      'aborted records with exactly-once': aborted,
    },
    checks: [
      check(
        CHECKS.takeover,
        atLeastOnce.takenOver > 0 && exactlyOnce.takenOver > 0,
        `they mirrored ${atLeastOnce.takenOver} and ${exactlyOnce.takenOver} records`,
      ),
      checkNoGap([atLeastOnce.remote, remote]),
      checkNone(CHECKS.noDuplicates, duplicates, `${remote.copies.length} records`),
    ],
  }
}

function checkNoGap(remotes: readonly RemoteTopic[]): Check {
  const problems = remotes.flatMap((remote) => {
    const missing = valuesOf(missingFrom(remote))
    return missing.length > 0
      ? `${remote.name} lacks ${listOf(missing)}`
      : (firstDeviation(remote) ?? [])
  })
  return check(CHECKS.noGap, problems.length === 0, problems.join('; '))
}

/** Null if each partition, without its duplicates, is a prefix of the source partition. */
function firstDeviation({ name, originals, copies }: RemoteTopic): string | null {
  const sources = Map.groupBy(originals, ({ partition }) => partition)
  for (const [partition, records] of Map.groupBy(copies, (copy) => copy.partition)) {
    const expected = valuesOf(sources.get(partition) ?? [])
    const found = [...new Set(valuesOf(records))]
    const index = found.findIndex((value, at) => value !== expected[at])
    if (index < 0) continue
    return `partition ${partition} of ${name} has ${found[index]} instead of ${expected[index] ?? 'its end'}`
  }
  return null
}

function missingFrom({ originals, copies }: RemoteTopic): readonly Order[] {
  const copied = new Set(valuesOf(copies))
  return originals.filter(({ value }) => !copied.has(value))
}

/** The second and later copies of each order. */
function duplicatesIn({ copies }: RemoteTopic): readonly string[] {
  const byValue = Map.groupBy(valuesOf(copies), (value) => value)
  return [...byValue.values()].flatMap((equal) => equal.slice(1))
}

function valuesOf(orders: readonly Order[]): readonly string[] {
  return orders.map(({ value }) => value)
}

function checkNone(name: string, offenders: readonly string[], detail: string): Check {
  return check(name, offenders.length === 0, offenders.length === 0 ? detail : listOf(offenders))
}

function check(name: string, passed: boolean, detail: string): Check {
  return { name, passed, detail }
}
