import type { JSX } from 'preact'
import type { SubjectDetail } from '../../../../fixture/observer/model/responses.ts'
import { Badge } from '../../components/badge.tsx'
import { Problem } from '../../components/problem.tsx'
import { Table } from '../../components/table.tsx'
import { FORMAT_NAMES } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { usePolling, withQuery, type Polled } from '../../state/requests.ts'

const REFRESH_MS = 1500

/** The names of all subjects. Fetches nothing if the cluster has no registry. */
export function useSubjects(): Polled<readonly string[]> {
  const hasRegistry = useDashboard().page.features?.registryUrl !== undefined
  return usePolling(hasRegistry ? 'api/subjects' : null, REFRESH_MS)
}

export function useSubject(subject: string): Polled<SubjectDetail> {
  return usePolling(withQuery('api/subject', { subject }), REFRESH_MS)
}

export function RegistryUrl(): JSX.Element | null {
  const url = useDashboard().page.features?.registryUrl
  if (url === undefined) return null
  return (
    <p class="muted">
      Schema registry: <code>{url}</code>
    </p>
  )
}

interface TopicSchemasProps {
  readonly topic: string
  readonly subjects: Polled<readonly string[]>
}

/** Shows the subjects that TopicNameStrategy gives the topic. */
export function TopicSchemas({ topic, subjects }: TopicSchemasProps): JSX.Element | null {
  const { value: names, error } = subjects
  if (names === null && error === null) return null
  const candidates = [`${topic}-key`, `${topic}-value`]
  const own = candidates.filter((name) => names?.includes(name))
  return (
    <section aria-labelledby="schemas-title">
      <div class="heading">
        <h3 id="schemas-title">Schemas</h3>
        <RegistryUrl />
      </div>
      <Problem error={error} />
      {error === null && own.length === 0 && (
        <p class="empty">There is no subject {candidates.join(' or ')}.</p>
      )}
      {own.map((name) => (
        <Subject key={name} name={name} />
      ))}
    </section>
  )
}

function Subject({ name }: { readonly name: string }): JSX.Element | null {
  const { value } = useSubject(name)
  if (value === null) return null
  return (
    <>
      <div class="heading">
        <h4>{name}</h4>
        <Badge>Compatibility: {value.compatibility}</Badge>
      </div>
      <Table
        noun={`versions of ${name}`}
        rows={value.versions}
        keyOf={({ id, version }) => `${version} ${id}`}
        pageSize={5}
        empty="The subject has no versions."
        columns={[
          { title: 'Version', kind: 'number', cell: ({ version }) => version },
          { title: 'ID', kind: 'number', cell: ({ id }) => id },
          { title: 'Format', cell: ({ type }) => FORMAT_NAMES[type] },
          {
            title: 'Schema',
            kind: 'text',
            cell: ({ id }) => <SchemaText subject={name} id={id} />,
          },
        ]}
      />
    </>
  )
}

interface SchemaTextProps {
  readonly subject: string
  readonly id: number
}

/** Fetches once, because the schema of an ID never changes. */
export function SchemaText({ subject, id }: SchemaTextProps): JSX.Element {
  const path = withQuery('api/schema', { subject, id })
  const { value, error } = usePolling<{ readonly schema: string }>(path, null)
  if (error !== null) return <Problem error={error} />
  return (
    <code class="schema-text" role="group" aria-label={`Schema ${id}`} tabIndex={0}>
      {value?.schema}
    </code>
  )
}
