import type { Claim } from '../api/preview.ts'
import type { CheckedConnector } from './checked-connector.ts'
import type { OfflineTask } from './offline-task.ts'
import { hasPlaceholder } from './placeholders.ts'
import { topicsOf } from './sink-topics.ts'

/** Reports a connector that needs the same resource as an earlier one. */
export function checkClaims(tasks: readonly OfflineTask[]): void {
  const owners = new Map<string, { readonly owner: CheckedConnector; readonly use?: string }>()
  for (const task of tasks) {
    const { connector } = task
    const { findings, redactor, properties } = connector

    for (const { resource, use, setting, harm, consequence } of claimsOf(task)) {
      const first = owners.get(resource) ?? { owner: connector, use }
      owners.set(resource, first)
      if (use !== undefined && use === first.use) continue

      const { owner } = first
      const { name, path, line } = owner.definition
      if (owner === connector) continue

      // Files with the same connector name are versions of one connector, and never run together.
      const isVersion = name !== '' && name === connector.definition.name
      // Each file may get another value for the same template variable.
      const isCertain =
        harm === 'fails' &&
        !isVersion &&
        !hasPlaceholder(resource) &&
        !hasPlaceholder(properties[setting])
      const message = `${setting}: "${name || path}" (${path}:${line}) also uses ${resource}: ${consequence}`
      findings.add(isCertain ? 'conflict' : 'doubtful', setting, redactor.redact(message))
    }
  }
}

function claimsOf({ connector, source, sink }: OfflineTask): readonly Claim[] {
  return [...((sink ?? source).claims ?? []), ...groupClaims(connector)]
}

function groupClaims({ plugin, properties }: CheckedConnector): readonly Claim[] {
  const setting = 'consumer.override.group.id'
  const group = properties[setting]?.trim()
  if (plugin.kind !== 'sink' || group === undefined) return []

  const cluster = properties['consumer.override.bootstrap.servers']?.trim()
  return topicsOf({ properties }).map(({ topic }) => ({
    resource: `the consumer group ${group} for the topic ${topic}${cluster ? ` on ${cluster}` : ''}`,
    setting,
    harm: 'fails',
    consequence: 'each sink gets only some of the partitions',
  }))
}
