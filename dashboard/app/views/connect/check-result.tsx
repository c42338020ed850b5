import type { JSX } from 'preact'
import type { CheckFinding, ConnectorCheck } from '../../../model/admin.ts'
import { Badge, type Tone } from '../../components/badge.tsx'

/** The most serious comes first. */
const SEVERITIES: Readonly<Record<CheckFinding['severity'], { title: string; tone: Tone }>> = {
  error: { title: 'Error', tone: 'bad' },
  unchecked: { title: 'Not checked', tone: 'warn' },
  warning: { title: 'Warning', tone: 'warn' },
  note: { title: 'Note', tone: 'neutral' },
}

const VERDICTS = {
  passed: { title: 'The check passed', tone: 'good' },
  failed: { title: 'The check failed', tone: 'bad' },
  incomplete: { title: 'No errors, but not fully checked', tone: 'warn' },
} as const

/** Lists each setting with its findings. Settings with findings come first. */
export function CheckResult({ check }: { readonly check: ConnectorCheck }): JSX.Element {
  const { verdict, settings, findings, recordKinds, needsServer } = check
  const values = new Map(settings.map(({ name, value }) => [name, value]))
  const sorted = Object.keys(SEVERITIES).flatMap((each) =>
    findings.filter(({ severity }) => severity === each),
  )
  const bySetting = Map.groupBy(sorted, ({ setting }) => setting)
  const names = [...new Set([...bySetting.keys(), ...values.keys()])]

  const coverage = (
    <div class="muted">
      {recordKinds.length > 0 && (
        <p>Kinds of generated records checked: {recordKinds.join(', ')}.</p>
      )}
      {needsServer.length > 0 && <p>Not checked without a server: {needsServer.join('; ')}.</p>}
    </div>
  )

  return (
    <>
      <p class={`callout ${VERDICTS[verdict].tone}`} role="status">
        <strong>{VERDICTS[verdict].title}</strong>
      </p>
      {verdict !== 'failed' && coverage}
      <ul class="checked-settings">
        {names.map((name) => (
          <li key={name} aria-label={name ?? 'The connector'}>
            {name !== null && (
              <code>
                <b>{name}</b> {values.has(name) ? `= ${values.get(name)}` : <i>is not set</i>}
              </code>
            )}
            {bySetting.get(name)?.map(({ severity, message }) => (
              <p key={message}>
                <Badge tone={SEVERITIES[severity].tone}>{SEVERITIES[severity].title}</Badge>{' '}
                {message}
              </p>
            ))}
          </li>
        ))}
      </ul>
      {verdict === 'failed' && coverage}
    </>
  )
}
