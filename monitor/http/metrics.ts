import { Gauge, Registry } from 'prom-client'
import type { LagMonitor } from '../lag-monitor.ts'

const STATUS_NUMBERS = { OK: 1, WARN: 2, ERR: 3, STOP: 4, STALL: 5, REWIND: 6 } as const
const GROUP = ['cluster', 'consumer_group']
const PARTITION = [...GROUP, 'topic', 'partition']

/** Returns Burrow's gauges. Each scrape has a new registry, so deleted groups leave no series. */
export function collectMetrics(monitor: LagMonitor): Registry {
  const registry = new Registry()
  const gauge = (name: string, help: string, labelNames: readonly string[]): Gauge =>
    new Gauge({ name: `burrow_kafka_${name}`, help, labelNames, registers: [registry] })
  const totalLag = gauge('consumer_lag_total', 'Total lag of the group, in offsets.', GROUP)
  const groupStatus = gauge('consumer_status', 'Group status: 1 OK, 2 WARN, 3 ERR.', GROUP)
  const lag = gauge('consumer_partition_lag', 'End offset minus committed offset.', PARTITION)
  const committed = gauge('consumer_current_offset', 'Last committed offset.', PARTITION)
  const partitionStatus = gauge(
    'topic_partition_status',
    'Partition status: 1 OK, 2 WARN, 4 STOP, 5 STALL, 6 REWIND.',
    PARTITION,
  )
  const end = gauge('topic_partition_offset', 'High watermark.', ['cluster', 'topic', 'partition'])
  const cluster = monitor.settings.clusterName
  for (const group of monitor.groups()) {
    const status = monitor.status(group)
    if (status === null) continue
    totalLag.labels(cluster, group).set(status.totallag)
    groupStatus.labels(cluster, group).set(STATUS_NUMBERS[status.status])
    for (const each of status.partitions) {
      const labels = [cluster, group, each.topic, String(each.partition)]
      lag.labels(...labels).set(each.current_lag)
      if (each.complete < 1 || each.end === null) continue
      committed.labels(...labels).set(each.end.offset)
      partitionStatus.labels(...labels).set(STATUS_NUMBERS[each.status])
    }
  }
  for (const topic of monitor.store.topics()) {
    for (const [partition, offset] of (monitor.store.endOffsets(topic) ?? []).entries()) {
      if (offset >= 0) end.labels(cluster, topic, String(partition)).set(offset)
    }
  }
  return registry
}
