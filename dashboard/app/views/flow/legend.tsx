import type { JSX } from 'preact'
import type { Term } from './terms.ts'

interface TermsProps {
  readonly terms: readonly Term[]
}

export function Legend({ terms }: TermsProps): JSX.Element {
  return (
    <ul class="flow-legend wide-only" aria-label="Legend">
      {terms
        .filter(({ sample }) => sample !== undefined)
        .map((term) => (
          <li key={term.name} title={term.meaning}>
            <Sample term={term} /> {term.name}
          </li>
        ))}
    </ul>
  )
}

export function Glossary({ terms }: TermsProps): JSX.Element {
  return (
    <dl class="glossary" tabIndex={0}>
      {terms.map((term) => (
        <div key={term.name}>
          <dt>
            <Sample term={term} /> {term.name}
          </dt>
          <dd>{term.meaning}</dd>
        </div>
      ))}
    </dl>
  )
}

function Sample({ term: { sample } }: { readonly term: Term }): JSX.Element | null {
  if (sample === undefined) return null
  return (
    <i class={`sample ${sample[0]}`} aria-hidden="true">
      <span>{sample[1]}</span>
    </i>
  )
}
