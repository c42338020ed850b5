import type { JSX } from 'preact'
import type { SchemasState, SerializedRecord } from '../../../model/exhibit.ts'
import type { SubjectDetail } from '../../../model/responses.ts'
import { EmptyState } from '../../components/empty-state.tsx'
import { useNameFilter } from '../../components/name-filter.tsx'
import { Problem } from '../../components/problem.tsx'
import { Table } from '../../components/table.tsx'
import { ViewHeader } from '../../components/view-header.tsx'
import { FORMAT_NAMES, formatCount } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { linkTo, useLocation } from '../../state/location.ts'
import { usePolling, withQuery } from '../../state/requests.ts'
import { SubjectCard } from './subject-card.tsx'
import { useSubject, useSubjects } from './subjects.ts'

/** Each row of the list sends its own request. */
const SUMMARY_REFRESH_MS = 10_000

export function SchemasView(): JSX.Element {
  const { frame, page } = useDashboard()
  const { id, query } = useLocation()
  const version = query.get('version')

  if (id === null || page.features?.registryUrl === undefined) {
    const exhibit = frame.exhibits.find((each) => each.view === 'schemas')?.schemas
    return exhibit === undefined ? <SubjectList /> : <LessonSubject {...exhibit} />
  }
  return (
    <>
      <ViewHeader title={id} parent={{ title: 'Schemas', href: linkTo('schemas') }} />
      <LiveSubject key={`${id} ${version}`} subject={id} initial={version} />
    </>
  )
}

/** Shows the subjects that TopicNameStrategy gives the topic. */
export function TopicSchemas({ topic }: { readonly topic: string }): JSX.Element {
  const { value: names, error } = useSubjects()
  const candidates = [`${topic}-value`, `${topic}-key`]
  const own = candidates.filter((name) => names?.includes(name))

  return (
    <>
      <Problem error={error} />
      {names !== null && own.length === 0 && (
        <EmptyState title={`There is no subject ${candidates.join(' or ')}`}>
          <a href={linkTo('schemas')}>Browse all subjects</a>
        </EmptyState>
      )}
      {own.map((name) => (
        <section key={name}>
          <h3>{name}</h3>
          <LiveSubject subject={name} initial={null} />
        </section>
      ))}
    </>
  )
}

function SubjectList(): JSX.Element {
  const url = useDashboard().page.features?.registryUrl
  const { value: names, error } = useSubjects()
  const filter = useNameFilter('subjects')

  return (
    <section>
      <ViewHeader title="Schemas" detail={<code>{url}</code>} />
      <div class="buttons">{filter.input}</div>
      <Problem error={error} />
      {names?.length === 0 ? (
        <EmptyState title="The registry has no subjects yet">
          <p>A subject appears when a serializer or a REST request registers a schema.</p>
        </EmptyState>
      ) : (
        <Table
          noun="subjects"
          rows={names?.filter(filter.matches) ?? []}
          keyOf={(name) => name}
          empty={names === null ? 'Loading…' : 'No subject matches.'}
          columns={[
            {
              title: 'Subject',
              kind: 'text',
              cell: (name) => <a href={linkTo('schemas', name)}>{name}</a>,
            },
            {
              title: 'Format, versions and compatibility',
              kind: 'number',
              isSecondary: true,
              cell: (name) => <SubjectSummary subject={name} />,
            },
          ]}
        />
      )}
    </section>
  )
}

function SubjectSummary({ subject }: { readonly subject: string }): JSX.Element {
  const { value } = usePolling<SubjectDetail>(
    withQuery('api/subject', { subject }),
    SUMMARY_REFRESH_MS,
  )
  if (value?.versions[0] === undefined) return <>–</>

  const format = FORMAT_NAMES[value.versions[0].type]
  return (
    <>{`${format} · ${formatCount(value.versions.length, 'version')} · ${value.compatibility}`}</>
  )
}

function LiveSubject(props: {
  readonly subject: string
  readonly initial: string | null
}): JSX.Element {
  const { value, error } = useSubject(props.subject)
  if (value?.versions.length === 0) return <EmptyState title="This subject does not exist" />

  return (
    <>
      <Problem error={error} />
      {value !== null && <SubjectCard {...props} {...value} />}
    </>
  )
}

function LessonSubject({
  topic,
  subject,
  compatibility,
  versions,
  records,
}: SchemasState): JSX.Element {
  return (
    <>
      <ViewHeader title={`Subject ${subject}`} />
      <SubjectCard
        subject={subject}
        compatibility={compatibility}
        versions={versions.toReversed()}
      />
      <section aria-labelledby="records-title">
        <h2 id="records-title">Topic {topic}</h2>
        <Table
          noun="records"
          rows={records}
          empty="The topic has no records."
          columns={[
            { title: 'Offset', kind: 'number', cell: ({ offset }) => offset },
            { title: 'Stored bytes', kind: 'text', cell: (record) => <Bytes record={record} /> },
            {
              title: 'Schema ID',
              kind: 'number',
              isSecondary: true,
              cell: ({ schemaId }) => schemaId ?? 'none',
            },
            { title: 'Decoded', kind: 'text', cell: ({ decoded }) => <code>{decoded}</code> },
          ]}
        />
      </section>
    </>
  )
}

function Bytes({ record }: { readonly record: SerializedRecord }): JSX.Element {
  return (
    <code>
      <b>{record.prefix}</b> {record.payload}
    </code>
  )
}
