import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { OffsetChange, ResetTarget } from '../../../model/admin.ts'
import type { GroupState } from '../../../model/frame.ts'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { SelectField, TextField } from '../../components/fields.tsx'
import { Problem } from '../../components/problem.tsx'
import { Table, type DataTableColumn } from '../../components/table.tsx'
import { formatCount, formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { request, withQuery } from '../../state/requests.ts'
import { usePreview } from '../../state/use-preview.ts'

const TARGETS: Readonly<Record<ResetTarget, string>> = {
  earliest: 'Earliest',
  latest: 'Latest',
  time: 'A time',
  offset: 'An offset',
  shift: 'Current plus a shift',
}

const VALUE_FIELDS: Partial<Record<ResetTarget, Parameters<typeof TextField>[0]>> = {
  time: { label: 'Local time', type: 'time' },
  offset: { label: 'Offset', type: 'number' },
  shift: {
    label: 'Shift',
    placeholder: '-10',
    limits: { maxLength: 16, pattern: '[+\\-]?\\d+', title: 'An integer, such as -10' },
  },
}

const COLUMNS: readonly DataTableColumn<OffsetChange>[] = [
  { title: 'Partition', kind: 'text', cell: ({ topic, partition }) => `${topic}-${partition}` },
  { title: 'Current', kind: 'number', cell: ({ current }) => formatNumber(current) },
  {
    title: 'New',
    kind: 'number',
    cell: ({ offset, clampedTo }) => (
      <>
        {clampedTo !== undefined && <span class="muted">log {clampedTo}: </span>}
        <b>{formatNumber(offset)}</b>
      </>
    ),
  },
  { title: 'Effect', kind: 'number', isSecondary: true, cell: describeEffect },
]

/** The text of the fields. An empty topic or partition selects all. */
interface Selection {
  readonly topic: string
  readonly partition: string
  readonly to: ResetTarget
  readonly value: string
}

interface ResetDialogProps {
  readonly group: GroupState
  readonly onClose: () => void
  readonly children: ComponentChildren
}

/** Commits exactly the offsets of its preview, even if the logs have grown since. */
export function ResetDialog({ group, onClose, children }: ResetDialogProps): JSX.Element {
  const [selection, setSelection] = useState<Selection>({
    topic: '',
    partition: '',
    to: 'earliest',
    value: '',
  })
  const { to, value } = selection
  const identity = { id: group.id, isShare: group.type === 'share' }

  const isComplete = !(to in VALUE_FIELDS) || /\d/.test(value)
  const query = { ...identity, ...selection, value: to === 'time' ? Date.parse(value) : value }
  const preview = usePreview<readonly OffsetChange[]>(
    isComplete ? { method: 'GET', path: withQuery('api/group/reset', query) } : null,
  )
  const offsets = preview.value ?? []

  const reset = async (): Promise<string> => {
    await request({ method: 'PUT', path: 'api/group/offsets', body: { ...identity, offsets } })
    return `Reset the offsets of ${group.id} in ${formatCount(offsets.length, 'partition')}.`
  }

  return (
    <ConfirmDialog
      title={`Reset the offsets of ${group.id}?`}
      verb="Reset offsets"
      loss={`The ${identity.isShare ? 'start offsets and delivery states' : 'committed offsets'} are overwritten, so consumers may skip records or receive them again.`}
      isDisabled={!preview.isCurrent || offsets.length === 0}
      onConfirm={reset}
      onClose={onClose}
    >
      {children}
      <ResetFields
        selection={selection}
        onChange={(change) => setSelection((old) => ({ ...old, ...change }))}
      />
      <Problem error={preview.error} />
      {isComplete && preview.error === null && (
        <Table
          noun="new offsets"
          rows={offsets}
          pageSize={8}
          empty={preview.isCurrent ? 'The group has no offsets. Choose a topic.' : 'Loading…'}
          columns={COLUMNS}
        />
      )}
    </ConfirmDialog>
  )
}

interface ResetFieldsProps {
  readonly selection: Selection
  readonly onChange: (change: Partial<Selection>) => void
}

function ResetFields({ selection, onChange }: ResetFieldsProps): JSX.Element {
  const { frame } = useDashboard()
  const topics = frame.topics.flatMap(({ id, isInternal }) => (isInternal ? [] : [id])).sort()
  const partitions = frame.partitions.filter(({ topic }) => topic === selection.topic)
  const valueField = VALUE_FIELDS[selection.to]

  return (
    <>
      <SelectField
        label="Topic"
        choices={[['', 'All with offsets'], ...topics]}
        onChange={(topic) => onChange({ topic, partition: '' })}
      />
      <SelectField
        key={`partitions of ${selection.topic}`}
        label="Partition"
        choices={[['', 'All'], ...partitions.map((_, index) => String(index))]}
        onChange={(partition) => onChange({ partition })}
      />
      <SelectField
        label="Reset to"
        choices={Object.entries(TARGETS)}
        onChange={(to) => onChange({ to: to as ResetTarget, value: '' })}
      />
      {valueField !== undefined && (
        <TextField key={selection.to} {...valueField} onChange={(value) => onChange({ value })} />
      )}
    </>
  )
}

function describeEffect({ current, offset }: OffsetChange): string {
  if (current === null) return 'first offset'
  if (current === offset) return 'none'
  return `${offset > current ? 'skips' : 'rewinds'} ${formatNumber(Math.abs(offset - current))}`
}
