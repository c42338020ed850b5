import type { SeriesSummary } from '../../src/client/index.ts'
import type { ToolIo } from '../kafka-tool.ts'

/** Values by their names in Kafka's Java clients. */
export type MetricValues = Readonly<Record<string, number>>

export function averageAndMax(name: string, { average, max }: SeriesSummary): MetricValues {
  return { [`${name}-avg`]: average, [`${name}-max`]: max }
}

/** The rate covers the whole test. Kafka's clients use a sliding window instead. */
export function rateAndTotal(name: string, total: number, elapsedMs: number): MetricValues {
  return { [`${name}-rate`]: (total * 1000) / elapsedMs, [`${name}-total`]: total }
}

/** Prints the table of `--print-metrics`. */
export function printMetrics(
  group: string,
  clientId: string,
  values: MetricValues,
  io: ToolIo,
): void {
  const rows = Object.entries(values)
    .map(([name, value]) => ({ name: `${group}:${name}:{client-id=${clientId}}`, value }))
    .sort((a, b) => (a.name < b.name ? -1 : 1))
  const width = Math.max(...rows.map(({ name }) => name.length))
  io.out('')
  io.out(`${'Metric Name'.padEnd(width)}   Value`)
  for (const { name, value } of rows) io.out(`${name.padEnd(width)} : ${value.toFixed(3)}`)
}
