import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { TopicState } from '../../../model/frame.ts'
import { Badge } from '../../components/badge.tsx'
import { Menu } from '../../components/menu.tsx'
import { Tabs } from '../../components/tabs.tsx'
import { ViewHeader } from '../../components/view-header.tsx'
import { formatBytes, formatCount } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { totalsOf } from '../partition-totals.ts'
import { ProduceButton } from '../records/produce-button.tsx'
import { RecordBrowser } from '../records/record-browser.tsx'
import { TopicSchemas } from '../schemas/schemas-view.tsx'
import { HealthBadges } from '../topic-table.tsx'
import { TopicConfigs } from './topic-configs.tsx'
import { AddPartitionsDialog, DeleteTopicDialog, EmptyTopicDialog } from './topic-dialogs.tsx'
import { TopicConsumers, TopicPartitions } from './topic-tables.tsx'

export function TopicPage({ state }: { readonly state: TopicState }): JSX.Element {
  const { id: topic, isInternal } = state
  const { frame, page } = useDashboard()
  const [action, setAction] = useState<'partitions' | 'empty' | 'delete' | null>(null)
  const [revision, setRevision] = useState(0)

  const totals = totalsOf(frame.partitions.filter((each) => each.topic === topic))
  const dialog = { topic, totals, onClose: (): void => setAction(null) }
  const detail = (
    <>
      {formatCount(totals.partitions, 'partition')} · {formatBytes(totals.sizeBytes)}
      <HealthBadges totals={totals} />
      {isInternal && <Badge>Internal, read-only</Badge>}
    </>
  )

  return (
    <>
      <ViewHeader
        title={topic}
        parent={{ title: 'Topics', href: linkTo('topics') }}
        detail={detail}
      >
        {page.features !== null && !isInternal && (
          <>
            <Menu label="Manage">
              <button onClick={() => setAction('partitions')}>Add partitions</button>
              <button class="danger" onClick={() => setAction('empty')}>
                Empty topic
              </button>
              <button class="danger" onClick={() => setAction('delete')}>
                Delete topic
              </button>
            </Menu>
            <ProduceButton topic={topic} />
          </>
        )}
      </ViewHeader>
      <TopicTabs key={revision} state={state} />
      {action === 'partitions' && <AddPartitionsDialog {...dialog} />}
      {action === 'empty' && (
        <EmptyTopicDialog {...dialog} onSettled={() => setRevision(revision + 1)} />
      )}
      {action === 'delete' && <DeleteTopicDialog {...dialog} />}
    </>
  )
}

function TopicTabs({ state }: { readonly state: TopicState }): JSX.Element {
  const { id: topic, isInternal } = state
  const { features } = useDashboard().page
  const wanted = useLocation().query.get('tab')

  const tabs = Object.entries({
    Records: <RecordBrowser topic={topic} />,
    Partitions: <TopicPartitions topic={topic} />,
    Consumers: <TopicConsumers topic={topic} />,
    Configuration: features !== null && <TopicConfigs topic={topic} isReadOnly={isInternal} />,
    Schemas: features?.registryUrl !== undefined && !isInternal && <TopicSchemas topic={topic} />,
  }).flatMap(([title, content]) => (content ? [{ title, tab: title.toLowerCase(), content }] : []))
  const current = tabs.find(({ tab }) => tab === wanted) ?? tabs[0]

  return (
    <>
      <Tabs
        label="Topic"
        tabs={tabs.map(({ title, tab }) => ({
          title,
          href: linkTo('topics', topic, { tab }),
          isCurrent: tab === current?.tab,
        }))}
      />
      {current?.content}
    </>
  )
}
