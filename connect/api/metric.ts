/** A metric value, named as in the JMX domain `kafka.connect`. */
export interface Metric {
  /** The `type` of its MBean, such as `source-task-metrics`. */
  readonly group: string
  readonly name: string
  /** Such as `{ connector, task }`. */
  readonly tags: Readonly<Record<string, string>>
  readonly value: number | string
}

export function metricsOf(
  group: string,
  tags: Metric['tags'],
  values: Readonly<Record<string, number | string>>,
): readonly Metric[] {
  return Object.entries(values).map(([name, value]) => ({ group, name, tags, value }))
}
