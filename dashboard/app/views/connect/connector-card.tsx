import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { WorkerState } from '../../../model/frame.ts'
import type { ConnectorRow } from '../../../model/responses.ts'
import { ActionButton } from '../../components/action-button.tsx'
import { StateBadge } from '../../components/badge.tsx'
import { ConfirmDialog } from '../../components/confirm-dialog.tsx'
import { Table } from '../../components/table.tsx'
import { formatCount } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo } from '../../state/location.ts'
import { request } from '../../state/requests.ts'
import { totalsOf } from '../partition-totals.ts'
import { RecordBrowser } from '../records/record-browser.tsx'

interface ConnectorCardProps {
  readonly connector: ConnectorRow
  readonly workers: readonly WorkerState[]
}

export function ConnectorCard({ connector: row, workers }: ConnectorCardProps): JSX.Element {
  const { name, type, className, connector, tasks, deadLetterTopic } = row
  const workerName = (address: string): string => {
    const worker = workers.find((each) => each.address === address)
    return worker === undefined ? `${address} (gone)` : `Worker ${worker.id}`
  }

  return (
    <article class="card connector" aria-label={`Connector ${name}`}>
      <div class="heading">
        <h3>{name}</h3>
        <span class="muted">{`${type} · ${className.split('.').at(-1)}`}</span>
        <ConnectorActions name={name} state={connector.state} />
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
          { title: 'Worker', isSecondary: true, cell: ({ worker }) => workerName(worker) },
          { title: 'Error', kind: 'text', cell: ({ trace }) => <Trace trace={trace} /> },
        ]}
      />
      {deadLetterTopic !== null && <DeadLetters topic={deadLetterTopic} />}
    </article>
  )
}

function ConnectorActions({
  name,
  state,
}: {
  readonly name: string
  readonly state: string
}): JSX.Element {
  const [isDeleting, setIsDeleting] = useState(false)
  const path = `control/connect/connectors/${encodeURIComponent(name)}`
  const target = `connector ${name}`

  const button = (verb: string): JSX.Element => (
    <ActionButton
      verb={verb}
      target={target}
      call={{ method: 'POST', path: `${path}/${verb.toLowerCase()}` }}
    />
  )
  const remove = async (): Promise<string> => {
    await request({ method: 'DELETE', path })
    return `Deleted ${target}.`
  }

  return (
    <div class="buttons filters">
      {button(state === 'PAUSED' || state === 'STOPPED' ? 'Resume' : 'Pause')}
      {button('Restart')}
      <a
        class="button"
        aria-label={`Edit ${target}`}
        href={linkTo('connect', name, { tab: 'config' })}
      >
        Edit
      </a>
      <button class="danger" aria-label={`Delete ${target}`} onClick={() => setIsDeleting(true)}>
        Delete
      </button>
      {isDeleting && (
        <ConfirmDialog
          title={`Delete ${target}?`}
          verb="Delete connector"
          loss="This stops its tasks and permanently deletes its config, including its secrets. Its topics and offsets stay, so a new connector with this name continues from them."
          onConfirm={remove}
          onClose={() => setIsDeleting(false)}
        />
      )}
    </div>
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

  return (
    <>
      <h4>
        {formatCount(offsets, 'dead letter')} in <a href={linkTo('topics', topic)}>{topic}</a>
      </h4>
      {offsets > 0 && <RecordBrowser topic={topic} isEmbedded />}
    </>
  )
}
