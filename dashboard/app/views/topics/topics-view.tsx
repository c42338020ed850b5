import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { EmptyState } from '../../components/empty-state.tsx'
import { Checkbox } from '../../components/fields.tsx'
import { useNameFilter } from '../../components/name-filter.tsx'
import { ViewHeader } from '../../components/view-header.tsx'
import { formatNumber } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { isUserTopicOf, totalsByTopic } from '../partition-totals.ts'
import { RecordBrowser } from '../records/record-browser.tsx'
import { TopicTable } from '../topic-table.tsx'
import { CreateTopicDialog } from './topic-dialogs.tsx'
import { TopicPage } from './topic-page.tsx'

const NAME_ORDER = new Intl.Collator('en', { numeric: true })

export function TopicsView(): JSX.Element {
  const { id } = useLocation()
  const state = useDashboard().frame.topics.find((topic) => topic.id === id)
  if (id === null) return <TopicList />
  if (state !== undefined) return <TopicPage key={id} state={state} />

  return (
    <>
      <ViewHeader title={id} parent={{ title: 'Topics', href: linkTo('topics') }} />
      <EmptyState title="The cluster has not reported this topic" />
    </>
  )
}

function TopicList(): JSX.Element {
  const { frame, page, trace } = useDashboard()
  const filter = useNameFilter('topics')
  const [showsInternal, setShowsInternal] = useState(false)
  const [isCreating, setIsCreating] = useState(false)

  const isUserTopic = isUserTopicOf(frame)
  const topics = totalsByTopic(frame.partitions)
    .filter(({ name }) => showsInternal || isUserTopic(name))
    .sort((a, b) => NAME_ORDER.compare(a.name, b.name))

  return (
    <>
      <section aria-labelledby="topics-title">
        <ViewHeader title="Topics" id="topics-title" detail={formatNumber(topics.length)}>
          {page.features !== null && (
            <button class="primary" onClick={() => setIsCreating(true)}>
              Create topic
            </button>
          )}
        </ViewHeader>
        <div class="buttons">
          {filter.input}
          <Checkbox label="Internal topics" onChange={setShowsInternal} />
        </div>
        {topics.length === 0 ? (
          <EmptyState title="There are no topics yet" />
        ) : (
          <TopicTable
            topics={topics.filter(({ name }) => filter.matches(name))}
            view="topics"
            pageSize={100}
          />
        )}
      </section>
      {trace !== undefined && <RecordBrowser />}
      {isCreating && <CreateTopicDialog onClose={() => setIsCreating(false)} />}
    </>
  )
}
