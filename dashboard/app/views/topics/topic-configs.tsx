import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { ConfigRow } from '../../../model/responses.ts'
import { Badge } from '../../components/badge.tsx'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { TextField, type FormValues } from '../../components/fields.tsx'
import { useNameFilter } from '../../components/name-filter.tsx'
import { Problem } from '../../components/problem.tsx'
import { Table, type DataTableColumn } from '../../components/table.tsx'
import { formatBytes, formatCount } from '../../format.ts'
import { request, usePolling, withQuery } from '../../state/requests.ts'

/** Listed first, after the topic's own configs. */
const MAIN_CONFIGS = /^(?:cleanup\.policy|min\.insync\.replicas|retention\.|max\.message\.bytes)/
const LOSSES: Readonly<Record<string, string>> = {
  'cleanup.policy': 'The brokers permanently delete the records that the new policy does not keep.',
  'retention.ms':
    'If cleanup.policy includes delete, the brokers permanently delete the segments that are older than the new limit.',
  'retention.bytes':
    'If cleanup.policy includes delete, the brokers permanently delete the oldest segments above the new limit.',
}
const UNITS_MS = { day: 86_400_000, hour: 3_600_000, minute: 60_000, second: 1000 }

const COLUMNS: readonly DataTableColumn<ConfigRow>[] = [
  { title: 'Name', kind: 'text', cell: ({ name }) => name },
  {
    title: 'Value',
    kind: 'text',
    cell: ({ name, value }) => (
      <>
        <code>{value}</code> <span class="muted">{inUnits(name, value)}</span>
      </>
    ),
  },
  {
    title: 'Source',
    isSecondary: true,
    cell: ({ isOverride }) =>
      isOverride ? <Badge tone="accent">topic</Badge> : <span class="muted">broker</span>,
  },
]

interface Change {
  readonly verb: 'Edit' | 'Reset'
  readonly config: ConfigRow
}

interface TopicConfigsProps {
  readonly topic: string
  readonly isReadOnly: boolean
}

export function TopicConfigs({ topic, isReadOnly }: TopicConfigsProps): JSX.Element {
  const filter = useNameFilter('configs')
  const [change, setChange] = useState<Change | null>(null)
  const { value, error } = usePolling<readonly ConfigRow[]>(withQuery('api/configs', { topic }))

  const button = (verb: Change['verb'], config: ConfigRow): JSX.Element => (
    <button
      class="quiet"
      aria-label={`${verb} ${config.name}`}
      onClick={() => setChange({ verb, config })}
    >
      {verb}
    </button>
  )
  const actions: DataTableColumn<ConfigRow> = {
    title: 'Change',
    kind: 'number',
    cell: (config) => (
      <>
        {config.isOverride && button('Reset', config)}
        {button('Edit', config)}
      </>
    ),
  }

  return (
    <section class="topic-configs">
      <div class="buttons">{filter.input}</div>
      <Problem error={error} />
      <Table
        noun="configs"
        rows={(value ?? [])
          .filter(({ name }) => filter.matches(name))
          .sort((a, b) => rankOf(a) - rankOf(b))}
        keyOf={({ name }) => name}
        pageSize={100}
        empty={value === null ? 'Loading…' : 'No config matches.'}
        columns={isReadOnly ? COLUMNS : [...COLUMNS, actions]}
      />
      {change !== null && (
        <ConfigDialog topic={topic} {...change} onClose={() => setChange(null)} />
      )}
    </section>
  )
}

interface ConfigDialogProps extends Change {
  readonly topic: string
  readonly onClose: () => void
}

function ConfigDialog({ topic, verb, config, onClose }: ConfigDialogProps): JSX.Element {
  const { name } = config
  const [typed, setTyped] = useState(config.value)
  const isReset = verb === 'Reset'
  const units = inUnits(name, typed)

  const save = async (values: FormValues): Promise<string> => {
    const value = isReset ? undefined : values('value').trim()
    await request({ method: 'PUT', path: 'api/topic/config', body: { topic, name, value } })
    return `${isReset ? 'Reset' : 'Changed'} ${name} of ${topic}.`
  }

  return (
    <ConfirmDialog
      title={`${verb} ${name}`}
      verb={isReset ? 'Reset' : 'Save'}
      loss={LOSSES[name]}
      onConfirm={save}
      onClose={onClose}
    >
      {isReset ? (
        <p>
          The broker's value replaces <code>{config.value}</code> for {topic}.
        </p>
      ) : (
        <>
          <TextField label="Value" name="value" initial={config.value ?? ''} onChange={setTyped} />
          {units !== null && <p class="muted">{units}</p>}
        </>
      )}
    </ConfirmDialog>
  )
}

function rankOf({ name, isOverride }: ConfigRow): number {
  if (isOverride) return 0
  return MAIN_CONFIGS.test(name) ? 1 : 2
}

/** Such as "7 days" or "1.0 GiB". Null if no larger unit fits. */
function inUnits(name: string, value: string | null): string | null {
  const number = Number(value)
  if (number === -1 && name.startsWith('retention.')) return 'no limit'
  if (!Number.isSafeInteger(number) || number <= 0) return null
  if (name.endsWith('.bytes')) return formatBytes(number)

  const unit = Object.entries(UNITS_MS).find(([, ms]) => number % ms === 0)
  return name.endsWith('.ms') && unit !== undefined ? formatCount(number / unit[1], unit[0]) : null
}
