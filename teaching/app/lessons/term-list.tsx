import type { JSX } from 'preact'
import type { Term } from '../../model/glossary.ts'

export function TermList({ terms }: { readonly terms: readonly Term[] }): JSX.Element | null {
  if (terms.length === 0) return null

  return (
    <dl class="term-list">
      {terms.map(({ name, definition }) => (
        <div key={name}>
          <dt>{name}</dt> <dd>{definition}</dd>
        </div>
      ))}
    </dl>
  )
}
