import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { Problem } from '../../components/problem.tsx'
import { schemaLines } from './schema-lines.ts'
import { useSchema } from './subjects.ts'

interface SchemaTextProps {
  readonly subject: string
  readonly id: number
}

export function SchemaText({ subject, id }: SchemaTextProps): JSX.Element {
  const { value, error } = useSchema(subject, id)
  const text = useMemo(() => schemaLines(value?.schema ?? '').join('\n'), [value])
  if (error !== null) return <Problem error={error} />

  return (
    <code class="schema-text" role="group" aria-label={`Schema ${id}`} tabIndex={0}>
      {text}
    </code>
  )
}
