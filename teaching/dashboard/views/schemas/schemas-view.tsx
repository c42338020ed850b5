import type { JSX } from 'preact'
import type { SerializedRecord } from '../../../../fixture/observer/model/exhibit.ts'
import { Badge } from '../../components/badge.tsx'
import { Table } from '../../components/table.tsx'
import { useDashboard } from '../../state/context.ts'

export function SchemasView(): JSX.Element | null {
  const schemas = useDashboard().frame.exhibits.find((each) => each.view === 'schemas')?.schemas
  if (schemas === undefined) return null
  const { topic, subject, compatibility, versions, records } = schemas
  return (
    <>
      <section aria-labelledby="subject-title">
        <div class="heading">
          <h2 id="subject-title">Subject {subject}</h2>
          <Badge>Compatibility: {compatibility}</Badge>
        </div>
        <Table
          noun="versions"
          rows={versions}
          empty="The subject has no versions."
          columns={[
            { title: 'Version', kind: 'number', cell: ({ version }) => version },
            { title: 'Schema ID', kind: 'number', cell: ({ id }) => id },
            {
              title: 'Fields',
              kind: 'text',
              cell: ({ fields }) => <code>{fields.join(', ')}</code>,
            },
          ]}
        />
      </section>
      <section aria-labelledby="records-title">
        <h2 id="records-title">Topic {topic}</h2>
        <Table
          noun="records"
          rows={records}
          empty="The topic has no records."
          columns={[
            { title: 'Offset', kind: 'number', cell: ({ offset }) => offset },
            { title: 'Stored bytes', kind: 'text', cell: (record) => <Bytes record={record} /> },
            { title: 'Schema ID', kind: 'number', cell: ({ schemaId }) => schemaId ?? 'none' },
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
