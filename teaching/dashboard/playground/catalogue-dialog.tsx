import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'
import type {
  Catalogue,
  CatalogueEntry,
  Setup,
} from '../../../fixture/observer/model/playground.ts'
import { Badge } from '../components/badge.tsx'
import { TextField } from '../components/fields.tsx'
import { linkToRun } from './address-bar.ts'
import type { Completed } from './completed.ts'
import { Dialog } from '../components/dialog.tsx'
import { DEFAULT_SEED } from './run-request.ts'

export const SANDBOX: CatalogueEntry = {
  name: 'sandbox',
  title: 'Sandbox',
  summary: 'Add brokers, topics and clients, change their settings, and inject faults',
}

interface CatalogueDialogProps {
  readonly catalogue: Catalogue
  readonly completed: Completed
  readonly onClose: () => void
}

export function CatalogueDialog(props: CatalogueDialogProps): JSX.Element {
  const { catalogue, completed, onClose } = props
  const [search, setSearch] = useState('')
  const matches = ({ name, title, summary }: CatalogueEntry): boolean =>
    `${name} ${title} ${summary}`.toLowerCase().includes(search.trim().toLowerCase())
  const done = (kind: keyof Completed, name: string): ComponentChildren =>
    completed[kind].includes(name) && <Badge tone="good">✓ Done</Badge>
  const lessons = catalogue.lessons.filter(matches).map((entry) => (
    <Entry key={entry.name} entry={entry} setup={{ kind: 'lesson', name: entry.name }}>
      {entry.isRecorded && <Badge tone="warn">Recording</Badge>}
      {done('lesson', entry.name)}
    </Entry>
  ))
  const challenges = catalogue.challenges.filter(matches).map((entry) => (
    <Entry key={entry.name} entry={entry} setup={{ kind: 'challenge', name: entry.name }}>
      {done('challenge', entry.name)}
    </Entry>
  ))
  if (matches(SANDBOX)) challenges.unshift(<Entry entry={SANDBOX} setup={{ kind: 'sandbox' }} />)
  const scenarios = [...Map.groupBy(catalogue.scenarios.filter(matches), ({ section }) => section)]
  const groups = [
    ['Sandbox and challenges', challenges] as const,
    ['Lessons', lessons] as const,
    ...scenarios.map(([section, entries]) => {
      const items = entries.map((entry) => (
        <Entry key={entry.name} entry={entry} setup={{ kind: 'scenario', name: entry.name }} />
      ))
      return [`Scenarios: ${section}`, items] as const
    }),
  ].filter(([, items]) => items.length > 0)
  return (
    <Dialog title="Choose what to run" class="catalogue" onClose={onClose}>
      <TextField label="Search" type="search" onChange={setSearch} />
      {groups.length === 0 && <p class="empty">Nothing matches the search.</p>}
      {groups.map(([title, items]) => (
        <section key={title}>
          <h3>{title}</h3>
          <ul>{items}</ul>
        </section>
      ))}
    </Dialog>
  )
}

interface EntryProps {
  readonly entry: CatalogueEntry
  readonly setup: Setup
  /** Badges. */
  readonly children?: ComponentChildren
}

function Entry({ entry, setup, children }: EntryProps): JSX.Element {
  return (
    <li>
      <a href={linkToRun({ setup, seed: DEFAULT_SEED })}>
        <span class="heading">
          <strong>{entry.title}</strong> {children}
        </span>
        <small>{entry.summary}</small>
      </a>
    </li>
  )
}
