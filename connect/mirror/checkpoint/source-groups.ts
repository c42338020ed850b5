import { hasErrorCode } from '../../../src/base/errors.ts'
import type { OffsetAndMetadata } from '../../../src/client/index.ts'
import type { ClusterClients } from '../cluster-clients.ts'
import { nameFilter } from '../flow.ts'
import { forEach } from '../for-each.ts'
import type { CheckpointValues } from '../settings.ts'

/** Reads the consumer groups of the source cluster through a flow's filters. */
export class SourceGroups {
  readonly #source: ClusterClients
  readonly #isGroupSelected: (group: string) => boolean
  readonly #isTopicSelected: (topic: string) => boolean

  constructor(source: ClusterClients, values: CheckpointValues) {
    this.#source = source
    this.#isGroupSelected = nameFilter(values.groups, values['groups.exclude'])
    this.#isTopicSelected = nameFilter(values.topics, values['topics.exclude'])
  }

  /** The selected groups that have committed an offset for a selected topic, sorted. */
  async find(): Promise<readonly string[]> {
    const listed = await this.#source.call('list the groups', (admin) => admin.groups.list())
    const candidates = listed
      // A group that only commits offsets has no protocol type.
      .filter(({ protocolType }) => ['', 'consumer', 'streams'].includes(protocolType))
      .map(({ groupId }) => groupId)
      .filter(this.#isGroupSelected)
    const found = new Set<string>()
    await forEach(candidates, async (group) => {
      const offsets = await this.offsets(group).catch((error: unknown) => {
        // A principal that may describe the cluster lists every group.
        if (!hasErrorCode((error as Error).cause, 'GROUP_AUTHORIZATION_FAILED')) throw error
        this.#source.warn(
          `Group "${group}" gets no checkpoints, because ${this.#source.name} denies DESCRIBE on it`,
        )
        return []
      })
      if (offsets.length === 0) return
      // A task config lists its groups with commas, and Java's tasks trim each of them.
      if (!group.includes(',') && group === group.trim()) found.add(group)
      else
        this.#source.warn(
          `Group "${group}" gets no checkpoints, because its ID has a comma or surrounding spaces`,
        )
    })
    return [...found].sort()
  }

  async offsets(group: string): Promise<readonly OffsetAndMetadata[]> {
    const offsets = await this.#source.call(`fetch the offsets of group "${group}"`, (admin) =>
      admin.groups.offsets(group),
    )
    return [...offsets.values()].filter(({ topic }) => this.#isTopicSelected(topic))
  }
}
