import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { SchemaText } from '../schemas/schema-text.tsx'

interface FoldedSchemaProps {
  readonly subject: string
  readonly id: number
}

/** Fetches the schema when it is unfolded. */
export function FoldedSchema({ subject, id }: FoldedSchemaProps): JSX.Element {
  const [isOpen, setIsOpen] = useState(false)

  return (
    <details onToggle={(event) => setIsOpen(event.currentTarget.open)}>
      <summary class="muted">Registered schema {id}</summary>
      {isOpen && <SchemaText key={id} subject={subject} id={id} />}
    </details>
  )
}
