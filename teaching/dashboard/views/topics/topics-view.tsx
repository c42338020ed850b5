import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { TopicState } from '../../../../fixture/observer/model/frame.ts'
import { Checkbox, Form, TextField, type FormValues } from '../../components/fields.tsx'
import { formatBytes, formatCount } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { request } from '../../state/requests.ts'
import { isUserTopicOf, totalsByTopic, totalsOf } from '../partition-totals.ts'
import { HealthBadges, TopicTable } from '../topic-table.tsx'
import { ProduceForm } from './produce-form.tsx'
import { RecordBrowser } from './record-browser.tsx'
import { TailRecords } from './tail-records.tsx'
import { TopicConfigs } from './topic-configs.tsx'
import { RegistryUrl, TopicSchemas, useSubjects } from './topic-schemas.tsx'
import { TracedRecords } from './traced-records.tsx'

export function TopicsView(): JSX.Element {
  const { id } = useLocation()
  return id === null ? <TopicList /> : <TopicDetail key={id} topic={id} />
}

function TopicList(): JSX.Element {
  const { frame, page, trace } = useDashboard()
  const [search, setSearch] = useState('')
  const [showsInternal, setShowsInternal] = useState(false)
  const isUserTopic = isUserTopicOf(frame)
  const topics = totalsByTopic(frame.partitions).filter(
    ({ name }) => name.includes(search.trim()) && (showsInternal || isUserTopic(name)),
  )
  return (
    <>
      <section aria-labelledby="topics-title">
        <div class="heading">
          <h2 id="topics-title">Topics</h2>
          <RegistryUrl />
          <div class="fields filters">
            <TextField label="Filter" type="search" onChange={setSearch} />
            <Checkbox label="Internal topics" onChange={setShowsInternal} />
          </div>
        </div>
        <TopicTable topics={topics} view="topics" pageSize={25} />
      </section>
      {trace !== undefined && <TracedRecords />}
      {page.features !== null && (
        <section aria-labelledby="create-title">
          <h2 id="create-title">Create a topic</h2>
          <Form label="New topic" onSubmit={createTopic}>
            <TextField label="Name" name="name" isRequired />
            <TextField label="Partitions" name="partitions" type="number" initial="3" isRequired />
            <TextField label="Replicas" name="replicas" type="number" placeholder="default" />
            <button>Create</button>
          </Form>
        </section>
      )}
    </>
  )
}

async function createTopic(values: FormValues): Promise<void> {
  const name = values('name').trim()
  // A browser would resolve these two names as path segments.
  if (/^\.{0,2}$/.test(name)) throw new Error(`"${name}" is not a valid topic name.`)
  await request({
    method: 'PUT',
    path: `control/topics/${encodeURIComponent(name)}`,
    body: { partitions: values('partitions'), replicationFactor: values('replicas') || undefined },
  })
  location.hash = linkTo('topics', name)
}

function TopicDetail({ topic }: { readonly topic: string }): JSX.Element {
  const { frame, page, trace } = useDashboard()
  const partitions = frame.partitions.filter((each) => each.topic === topic)
  const state = frame.topics.find(({ id }) => id === topic)
  const totals = totalsOf(partitions)
  return (
    <>
      <div class="heading">
        <h2>Topic {topic}</h2>
        {state !== undefined && (
          <>
            <span class="muted">
              {formatCount(totals.partitions, 'partition')} · {formatBytes(totals.sizeBytes)}
            </span>
            <HealthBadges totals={totals} />
            <a href={linkTo('cluster', topic)}>Show its replicas</a>
          </>
        )}
        <a href={linkTo('topics')}>All topics</a>
      </div>
      {state === undefined && <p class="empty">This topic does not exist.</p>}
      {state !== undefined && trace !== undefined && <TracedRecords topic={topic} />}
      {state !== undefined &&
        trace === undefined &&
        (page.features === null ? (
          <TailRecords partitions={partitions} />
        ) : (
          <LiveTopic state={state} />
        ))}
    </>
  )
}

function LiveTopic({
  state: { id: topic, isInternal },
}: {
  readonly state: TopicState
}): JSX.Element {
  const [produced, setProduced] = useState(0)
  const subjects = useSubjects()
  return (
    <>
      {!isInternal && (
        <ProduceForm
          topic={topic}
          subjects={subjects.value ?? []}
          onProduced={() => setProduced((count) => count + 1)}
        />
      )}
      <RecordBrowser topic={topic} revision={produced} />
      {!isInternal && <TopicSchemas topic={topic} subjects={subjects} />}
      <TopicConfigs topic={topic} />
    </>
  )
}
