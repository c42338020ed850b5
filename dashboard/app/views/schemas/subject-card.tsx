import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import type { SchemaLabel } from '../../../model/responses.ts'
import { Badge } from '../../components/badge.tsx'
import { CopyButton } from '../../components/copy-button.tsx'
import { SelectField, type Choice } from '../../components/fields.tsx'
import { Problem } from '../../components/problem.tsx'
import { FORMAT_NAMES, formatCount, formatNumber } from '../../format.ts'
import { linkTo } from '../../state/location.ts'
import type { Polled } from '../../state/requests.ts'
import { compareLines, MAX_CHANGED_LINES, schemaLines } from './schema-lines.ts'
import { useSchema, type SchemaDefinition } from './subjects.ts'

interface Version {
  readonly version: number
  readonly id: number
  readonly type?: SchemaLabel['type']
  /** A lesson lists the fields, and the page then needs no registry. */
  readonly fields?: readonly string[]
}

interface SubjectCardProps {
  readonly subject: string
  readonly compatibility: string
  /** Newest first. */
  readonly versions: readonly Version[]
  /** Default: the latest. */
  readonly initial?: string | null
}

/** Shows one version of a subject, by default with its changes since the previous one. */
export function SubjectCard({
  subject,
  compatibility,
  versions,
  initial,
}: SubjectCardProps): JSX.Element {
  const [wanted, setWanted] = useState(initial ?? null)
  const [wantedBase, setWantedBase] = useState<string | null>(null)

  const find = (text: string): Version | undefined =>
    versions.find(({ version }) => String(version) === text)
  const shown = wanted === null ? versions[0] : find(wanted)
  const older = versions.filter(({ version }) => version < (shown?.version ?? 0))
  const base = wantedBase === null ? older[0] : find(wantedBase)
  const select = (version: string): void => {
    setWanted(version)
    setWantedBase(null)
  }

  return (
    <article class="card subject" aria-label={`Subject ${subject}`}>
      <div class="fields">
        <SelectField
          label="Version"
          initial={String(shown?.version ?? '')}
          choices={[...(shown === undefined ? [''] : []), ...versions.map(choiceOf)]}
          onChange={select}
        />
        {older.length > 0 && (
          <SelectField
            key={shown?.version}
            label="Compare with"
            initial={String(base?.version ?? '')}
            choices={[['', 'Nothing'], ...older.map(choiceOf)]}
            onChange={setWantedBase}
          />
        )}
        <div class="buttons filters">
          {shown?.type !== undefined && <Badge>{FORMAT_NAMES[shown.type]}</Badge>}
          <Badge>Compatibility: {compatibility}</Badge>
        </div>
      </div>
      {shown === undefined ? (
        <p class="empty">
          The subject has no {wanted === null ? 'versions' : `version ${wanted}`}.
        </p>
      ) : (
        <VersionText key={`${shown.id} ${base?.id}`} subject={subject} shown={shown} base={base} />
      )}
    </article>
  )
}

function choiceOf({ version, id }: Version): Choice {
  return [version, `v${version} · ID ${id}`]
}

interface VersionTextProps {
  readonly subject: string
  readonly shown: Version
  readonly base: Version | undefined
}

function VersionText({ subject, shown, base }: VersionTextProps): JSX.Element {
  const { value, error } = useDefinition(subject, shown)
  const before = useDefinition(subject, base)
  if (value === null) return <p class="empty">{error ?? 'Loading…'}</p>

  return (
    <>
      <Problem error={before.error} />
      <References subject={subject} shown={value} base={before.value} />
      <SchemaChanges
        schema={value.schema}
        before={before.value?.schema}
        canCopy={shown.fields === undefined}
      />
    </>
  )
}

interface ReferencesProps {
  readonly subject: string
  readonly shown: SchemaDefinition
  readonly base: SchemaDefinition | null
}

/** Two versions may have the same text, and differ only here. */
function References({ subject, shown, base }: ReferencesProps): JSX.Element {
  const current = new Set(shown.references?.map((each) => JSON.stringify(each)))
  const dropped = base?.references?.filter((each) => !current.has(JSON.stringify(each)))
  // A reference without a context belongs to that of its subject.
  const context = /^:\.[^:]*:/.exec(subject)?.[0] ?? ''

  return (
    <>
      {shown.references?.map(({ name, subject: target, version }) => (
        <p key={name}>
          Reference <code>{name}</code>:{' '}
          <a
            href={linkTo('schemas', target.startsWith(':.') ? target : context + target, {
              version: String(version),
            })}
          >
            {target} v{version}
          </a>
        </p>
      ))}
      {dropped?.map((each) => (
        <p key={each.name} class="muted">
          No longer references {each.subject} v{each.version} as <code>{each.name}</code>
        </p>
      ))}
    </>
  )
}

function useDefinition(subject: string, version: Version | undefined): Polled<SchemaDefinition> {
  const fields = version?.fields
  const fetched = useSchema(subject, fields === undefined ? version?.id : undefined)
  return fields === undefined ? fetched : { value: { schema: fields.join('\n') }, error: null }
}

interface SchemaChangesProps {
  readonly schema: string
  readonly before: string | undefined
  readonly canCopy: boolean
}

function SchemaChanges({ schema, before, canCopy }: SchemaChangesProps): JSX.Element {
  const lines = useMemo(() => schemaLines(schema), [schema])
  const runs = useMemo(
    () => (before === undefined ? null : compareLines(schemaLines(before), lines)),
    [before, lines],
  )

  const count = (change: string): number =>
    runs?.flatMap((run) => (run.change === change ? run.lines : [])).length ?? 0
  const summary =
    runs === null
      ? `More than ${formatNumber(MAX_CHANGED_LINES)} lines differ, so the changes are not marked`
      : `${formatCount(count('added'), 'line')} added, ${formatNumber(count('removed'))} removed`

  return (
    <>
      <div class="heading schema-summary">
        <span class="muted">{before !== undefined && summary}</span>
        {canCopy && <CopyButton text={schema} label="Copy schema" />}
      </div>
      <pre>
        {(runs ?? [{ change: null, lines }]).flatMap(({ change, lines: own }, index) => {
          if (change === null) return <span key={index}>{own.join('\n')}</span>

          const Line = change === 'added' ? 'ins' : 'del'
          return own.map((line, at) => <Line key={`${index} ${at}`}>{line}</Line>)
        })}
      </pre>
    </>
  )
}
