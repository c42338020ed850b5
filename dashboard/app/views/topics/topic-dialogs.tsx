import type { JSX } from 'preact'
import type { EmptiedTopic } from '../../../model/admin.ts'
import type { ConfigRow } from '../../../model/responses.ts'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { SelectField, TextField, type FormValues } from '../../components/fields.tsx'
import { formatBytes, formatCount, formatList } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo } from '../../state/location.ts'
import { request, usePolling, withQuery } from '../../state/requests.ts'
import type { Totals } from '../partition-totals.ts'
import { consumersOf } from './topic-tables.tsx'

const LISTED_NAMES = 5

interface TopicDialogProps {
  readonly topic: string
  readonly totals: Totals
  readonly onClose: () => void
}

export function CreateTopicDialog({ onClose }: Pick<TopicDialogProps, 'onClose'>): JSX.Element {
  return (
    <ConfirmDialog title="Create a topic" verb="Create" onConfirm={createTopic} onClose={onClose}>
      <TextField label="Name" name="name" isRequired />
      <TextField label="Partitions" name="partitions" type="number" initial="3" isRequired />
      <TextField label="Replication factor" name="replicas" type="number" placeholder="default" />
      <SelectField
        label="cleanup.policy"
        name="cleanup.policy"
        choices={[['', 'default'], 'delete', 'compact', 'compact,delete']}
      />
      <TextField
        label="retention.ms"
        name="retention.ms"
        placeholder="default"
        limits={{ maxLength: 19, pattern: '-1|\\d+', title: 'Milliseconds, or -1 for no limit' }}
      />
    </ConfirmDialog>
  )
}

async function createTopic(values: FormValues): Promise<string> {
  const name = values('name').trim()
  // A browser would resolve these names as path segments.
  if (/^\.{0,2}$/.test(name)) throw new Error(`"${name}" is not a valid topic name.`)

  await request({
    method: 'PUT',
    path: `control/topics/${encodeURIComponent(name)}`,
    body: {
      partitions: values('partitions'),
      replicationFactor: values('replicas') || undefined,
      configs: {
        'cleanup.policy': values('cleanup.policy') || undefined,
        'retention.ms': values('retention.ms') || undefined,
      },
    },
  })

  location.hash = linkTo('topics', name)
  return `Created topic ${name}.`
}

export function AddPartitionsDialog({ topic, totals, onClose }: TopicDialogProps): JSX.Element {
  const add = async (values: FormValues): Promise<string> => {
    const count = Number(values('count'))
    await request({ method: 'PUT', path: 'api/topic/partitions', body: { topic, count } })
    return `Topic ${topic} now has ${formatCount(count, 'partition')}.`
  }

  return (
    <ConfirmDialog
      title={`Add partitions to ${topic}?`}
      verb="Add partitions"
      loss={`The topic has ${formatCount(totals.partitions, 'partition')}, and partitions cannot be removed. A key may move to another partition, so consumers can receive its new records before its old ones.`}
      onConfirm={add}
      onClose={onClose}
    >
      <TextField
        label="New total"
        name="count"
        type="number"
        initial={String(totals.partitions + 1)}
        isRequired
      />
    </ConfirmDialog>
  )
}

export function EmptyTopicDialog(
  props: TopicDialogProps & { readonly onSettled: () => void },
): JSX.Element {
  const { topic, totals, onSettled, onClose } = props
  const configs = usePolling<readonly ConfigRow[]>(withQuery('api/configs', { topic }), null)
  const policy = configs.value?.find(({ name }) => name === 'cleanup.policy')?.value

  const empty = async (): Promise<string> => {
    const call = { method: 'POST', path: 'api/topic/empty', body: { topic } } as const
    const { openPartitions } = await request<EmptiedTopic>(call).finally(onSettled)
    if (openPartitions.length === 0) return `Emptied topic ${topic}.`

    const open = openPartitions.map((partition) => `${topic}-${partition}`)
    return `Deleted the records before the open transactions. Later records remain in ${formatList(open, LISTED_NAMES)}.`
  }

  return (
    <ConfirmDialog
      title={`Empty ${topic}?`}
      verb="Empty topic"
      loss={`This permanently deletes ${describeRecords(totals)}.`}
      onConfirm={empty}
      onClose={onClose}
    >
      <p class="muted">
        Configs and committed offsets stay, and offsets do not restart at 0. A partition with an
        open transaction keeps everything from that transaction's first record on.
      </p>
      {policy === 'compact' && (
        <p class="callout warn">
          The topic is compacted, so its cleanup.policy changes to compact,delete for the deletion,
          and then back. Consumers receive no tombstones for the deleted keys.
        </p>
      )}
    </ConfirmDialog>
  )
}

export function DeleteTopicDialog({ topic, totals, onClose }: TopicDialogProps): JSX.Element {
  const groups = consumersOf(useDashboard().frame, topic).map(({ group }) => group.id)

  const remove = async (): Promise<string> => {
    await request({ method: 'DELETE', path: 'api/topic', body: { topic } })
    location.hash = linkTo('topics')
    return `Deleted topic ${topic}.`
  }

  return (
    <ConfirmDialog
      title={`Delete ${topic}?`}
      verb="Delete topic"
      loss={`This permanently deletes the topic, its configs and ${describeRecords(totals)}.`}
      onConfirm={remove}
      onClose={onClose}
    >
      {groups.length > 0 && (
        <p class="callout warn">
          These groups lose their offsets for it: {formatList(groups, LISTED_NAMES)}.
        </p>
      )}
    </ConfirmDialog>
  )
}

/** Offsets are not records: they include transaction markers and the gaps of compaction. */
function describeRecords({ partitions, offsets, sizeBytes }: Totals): string {
  return `the records in ${formatCount(partitions, 'partition')} (${formatCount(offsets, 'offset')}, ${formatBytes(sizeBytes)})`
}
