import { setBounded } from '../../../src/base/bounded-map.ts'
import { topicPartitionKey } from '../../../src/base/topic-partition.ts'
import type { ClientError, GroupLink } from '../../../platform/history/traffic-counts.ts'
import type { Application, Flow } from '../../model/application.ts'
import {
  errorKey,
  flowKey,
  groupLinkKey,
  mergeLinks,
  type TrafficReport,
} from '../../../fixture/watch/traffic-counter.ts'

/** A rate covers the reports that ended within this time. */
export const RATE_WINDOW_MS = 5000
/** The average of a longer report says nothing about the present. */
const MAX_REPORT_MS = 3 * RATE_WINDOW_MS
const ERROR_RETENTION_MS = 600_000
/** Of flows, of group links and of errors. The least recently used are dropped. */
const MAX_ITEMS = 2000

type PartitionCounts = NonNullable<Flow['fetchedByPartition']>
type Totals = Pick<
  Application,
  'flows' | 'groupLinks' | 'errors' | 'partitionRates' | 'isIncomplete'
>

/** Adds up the reports of a cluster's brokers, so that the counts survive a broker's exit. */
export class TrafficTotals {
  readonly #flows = new Map<string, Omit<Flow, 'rate'>>()
  readonly #groupLinks = new Map<string, GroupLink>()
  readonly #errors = new Map<string, ClientError>()
  readonly #recentByBroker = new Map<number, readonly TrafficReport[]>()
  /** By topic. A later report can still have traffic from before the deletion. */
  readonly #deletedMs = new Map<string, number>()
  #isIncomplete = false

  add(broker: number, report: TrafficReport): void {
    const isCurrent = (topic: string | null, atMs: number): boolean =>
      atMs > (this.#deletedMs.get(topic ?? '') ?? 0)
    const flows = report.flows.filter(({ topic, lastRequestMs }) => isCurrent(topic, lastRequestMs))
    const errors = report.errors.filter(({ topic, lastMs }) => isCurrent(topic, lastMs))

    const reports = [...(this.#recentByBroker.get(broker) ?? []), { ...report, flows }]
    this.#recentByBroker.set(broker, recentReports(reports, report.untilMs))
    this.#isIncomplete ||= report.isIncomplete

    for (const { partitions, ...flow } of flows) {
      this.#update(this.#flows, flowKey(flow), (known) => ({
        ...flow,
        records: flow.records + (known?.records ?? 0),
        lastRequestMs: Math.max(flow.lastRequestMs, known?.lastRequestMs ?? 0),
        lastRecordMs: Math.max(flow.lastRecordMs, known?.lastRecordMs ?? 0),
        firstRecordMs: known?.firstRecordMs ?? (flow.lastRecordMs || undefined),
        fetchedByPartition: flow.kind === 'fetch' ? addCounts(partitions, known) : [],
      }))
    }
    for (const link of report.groupLinks) {
      this.#update(this.#groupLinks, groupLinkKey(link), (known) => mergeLinks(known, link))
    }
    for (const error of errors) {
      this.#update(this.#errors, errorKey(error), (known) => ({
        ...error,
        count: error.count + (known?.count ?? 0),
        lastMs: Math.max(error.lastMs, known?.lastMs ?? 0),
      }))
    }
  }

  read(monotonicMs: number, wallMs: number): Totals {
    const flowRates = new Map<string, number>()
    const partitionRates = new Map<string, number>()

    for (const all of this.#recentByBroker.values()) {
      const reports = recentReports(all, monotonicMs)
      const coveredMs = reports.reduce((sum, { sinceMs, untilMs }) => sum + untilMs - sinceMs, 0)
      const seconds = Math.max(1, coveredMs / 1000)

      for (const flow of reports.flatMap(({ flows }) => flows)) {
        increase(flowRates, flowKey(flow), flow.records / seconds)
        for (const [partition, records] of flow.kind === 'produce' ? flow.partitions : []) {
          increase(partitionRates, topicPartitionKey(flow.topic, partition), records / seconds)
        }
      }
    }

    return {
      flows: [...this.#flows].map(([key, flow]) => ({ ...flow, rate: flowRates.get(key) ?? 0 })),
      groupLinks: [...this.#groupLinks.values()],
      errors: [...this.#errors.values()].filter(
        ({ lastMs }) => wallMs - lastMs < ERROR_RETENTION_MS,
      ),
      partitionRates: [...partitionRates],
      isIncomplete: this.#isIncomplete,
    }
  }

  forgetTopic(name: string, wallMs: number): void {
    setBounded(this.#deletedMs, name, wallMs, MAX_ITEMS)

    for (const items of [this.#flows, this.#errors]) {
      for (const [key, { topic }] of items) if (topic === name) items.delete(key)
    }
  }

  clear(): void {
    for (const part of [this.#flows, this.#groupLinks, this.#errors, this.#recentByBroker]) {
      part.clear()
    }
    this.#isIncomplete = false
  }

  #update<Item>(items: Map<string, Item>, key: string, merge: (known?: Item) => Item): void {
    const item = merge(items.get(key))
    items.delete(key)
    this.#isIncomplete ||= items.size === MAX_ITEMS
    setBounded(items, key, item, MAX_ITEMS)
  }
}

function recentReports(reports: readonly TrafficReport[], nowMs: number): TrafficReport[] {
  return reports.filter(
    ({ sinceMs, untilMs }) => nowMs - untilMs < RATE_WINDOW_MS && untilMs - sinceMs < MAX_REPORT_MS,
  )
}

function addCounts(added: PartitionCounts, known?: Omit<Flow, 'rate'>): PartitionCounts {
  const sums = new Map(known?.fetchedByPartition)
  for (const [partition, records] of added) increase(sums, partition, records)
  return [...sums]
}

function increase<Key>(sums: Map<Key, number>, key: Key, amount: number): void {
  sums.set(key, (sums.get(key) ?? 0) + amount)
}
