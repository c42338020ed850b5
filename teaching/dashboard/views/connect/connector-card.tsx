import type { JSX } from 'preact'
import type { WorkerState } from '../../../../fixture/observer/model/frame.ts'
import type {
  ConnectorRow,
  RecordPage,
  RecordRow,
} from '../../../../fixture/observer/model/responses.ts'
import { ActionButton } from '../../components/action-button.tsx'
import { StateBadge } from '../../components/badge.tsx'
import { Problem } from '../../components/problem.tsx'
import { Table } from '../../components/table.tsx'
import { formatCount } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo } from '../../state/location.ts'
import { usePolling, withQuery } from '../../state/requests.ts'
import { totalsOf } from '../partition-totals.ts'
import { Bytes } from '../record-table.tsx'

const DEAD_LETTER_REFRESH_MS = 2000
const SHOWN_DEAD_LETTERS = 5

interface ConnectorCardProps {
  readonly connector: ConnectorRow
  readonly workers: readonly WorkerState[]
}

export function ConnectorCard({ connector: row, workers }: ConnectorCardProps): JSX.Element {
  const { name, type, className, connector, tasks, deadLetterTopic } = row
  const isPaused = connector.state === 'PAUSED' || connector.state === 'STOPPED'
  const button = (verb: string): JSX.Element => (
    <ActionButton
      verb={verb}
      target={`connector ${name}`}
      call={{
        method: 'POST',
        path: `control/connect/connectors/${encodeURIComponent(name)}/${verb.toLowerCase()}`,
      }}
    />
  )
  const workerName = (address: string): string => {
    const worker = workers.find((each) => each.address === address)
    return worker === undefined ? `${address} (gone)` : `Worker ${worker.id}`
  }
  return (
    <article class="card connector" aria-label={`Connector ${name}`}>
      <div class="heading">
        <h3>{name}</h3>
        <span class="muted">{`${type} · ${className.split('.').at(-1)}`}</span>
        <div class="buttons filters">
          {button(isPaused ? 'Resume' : 'Pause')}
          {button('Restart')}
        </div>
      </div>
      <Table
        noun={`instances of ${name}`}
        rows={[
          { ...connector, title: 'Connector' },
          ...tasks.map((task) => ({ ...task, title: `Task ${task.id}` })),
        ]}
        empty=""
        columns={[
          { title: 'Instance', cell: ({ title }) => title },
          { title: 'State', cell: ({ state }) => <StateBadge state={state} /> },
          { title: 'Worker', cell: ({ worker }) => workerName(worker) },
          { title: 'Error', kind: 'text', cell: ({ trace }) => <Trace trace={trace} /> },
        ]}
      />
      {deadLetterTopic !== null && <DeadLetters topic={deadLetterTopic} />}
    </article>
  )
}

function Trace({ trace }: { readonly trace: string | null }): JSX.Element {
  if (trace === null) return <>–</>
  const [first, ...rest] = trace.trim().split('\n')
  if (rest.length === 0) return <>{first}</>
  return (
    <details>
      <summary>{first}</summary>
      <code>{rest.join('\n')}</code>
    </details>
  )
}

function DeadLetters({ topic }: { readonly topic: string }): JSX.Element {
  const partitions = useDashboard().frame.partitions.filter((each) => each.topic === topic)
  const { offsets } = totalsOf(partitions)
  const path = offsets === 0 ? null : withQuery('api/records', { topic })
  const { value, error } = usePolling<RecordPage>(path, DEAD_LETTER_REFRESH_MS)
  const origin = (record: RecordRow): string => {
    const [from, partition, offset] = ['topic', 'partition', 'offset'].map((field) =>
      errorHeader(record, field),
    )
    return from === undefined ? '–' : `${from}-${partition} at ${offset}`
  }
  return (
    <>
      <h4>
        {formatCount(offsets, 'dead letter')} in <a href={linkTo('topics', topic)}>{topic}</a>
      </h4>
      <Problem error={error} />
      {value !== null && (
        <Table
          noun="dead letters"
          rows={value.records}
          pageSize={SHOWN_DEAD_LETTERS}
          empty=""
          columns={[
            { title: 'Origin', cell: origin },
            {
              title: 'Value',
              kind: 'text',
              cell: (record) => <Bytes payload={record.value} absent="tombstone" />,
            },
            {
              title: 'Error',
              kind: 'text',
              cell: describeError,
            },
          ]}
        />
      )}
    </>
  )
}

/** The message alone often only names the stage, so the root cause follows it. */
function describeError(record: RecordRow): string {
  const message = errorHeader(record, 'exception.message')
  if (message === undefined) return 'Unknown without errors.deadletterqueue.context.headers.enable'
  const lines = errorHeader(record, 'exception.stacktrace')?.split('\n') ?? []
  const cause = lines.findLast((line) => line.startsWith('Caused by: '))
  return `${message} ${cause?.replace(/^Caused by: (\S+: )?/, '') ?? ''}`
}

function errorHeader({ headers }: RecordRow, field: string): string | undefined {
  return headers.find(({ name }) => name === `__connect.errors.${field}`)?.value?.text
}
