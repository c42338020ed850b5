import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { FullRecord } from '../../../model/records.ts'
import { Dialog } from '../../components/dialog.tsx'
import { useDashboard } from '../../state/context.ts'
import { linkTo } from '../../state/location.ts'
import { request } from '../../state/requests.ts'
import { draftOf, requestBodyOf, type RecordDraft } from './draft.ts'
import { ProduceForm } from './produce-form.tsx'
import type { Position } from './row.ts'

interface ProduceButtonProps {
  readonly topic: string
  /** The record to resend. */
  readonly original?: FullRecord
}

/** Opens the produce form. The draft outlives the dialog, so closing it loses nothing. */
export function ProduceButton({ topic, original }: ProduceButtonProps): JSX.Element | null {
  const { frame, reportSuccess } = useDashboard()
  const [isOpen, setIsOpen] = useState(false)
  const [draft, setDraft] = useState(() => draftOf(topic, original))
  const [written, setWritten] = useState<Required<Position> | null>(null)
  const title = original === undefined ? 'Produce record' : 'Edit and resend'

  // Resending an old record would change the state of the service that owns an internal topic.
  if (frame.topics.some(({ id, isInternal }) => id === topic && isInternal)) return null

  const produce = async (final: RecordDraft): Promise<void> => {
    const body = requestBodyOf(final, topic)
    const [position] = await request<readonly [Position]>({
      method: 'POST',
      path: 'api/records',
      body,
    })

    const result = { ...position, topic: final.topic }
    setIsOpen(false)
    if (original === undefined) return reportSuccess(describeWrite(result))

    // The list does not move while a record is open, so a link leads to the copy.
    setWritten(result)
    setDraft(draftOf(topic, original))
  }

  return (
    <>
      <button
        class={original === undefined ? 'primary' : undefined}
        onClick={() => setIsOpen(true)}
      >
        {title}
      </button>
      {isOpen && (
        <Dialog title={title} class="produce" onClose={() => setIsOpen(false)}>
          <ProduceForm draft={draft} onChange={setDraft} onSubmit={produce} />
        </Dialog>
      )}
      {written !== null && (
        <p class="callout good" role="status">
          <a href={linkToRecord(written.topic, written)}>{describeWrite(written)}</a>
        </p>
      )}
    </>
  )
}

function describeWrite({ topic, partition, offset }: Required<Position>): string {
  return `Written to ${topic}-${partition} at offset ${offset}.`
}

export function linkToRecord(topic: string, { partition, offset }: Position): string {
  return linkTo('topics', topic, { partition: String(partition), offset: String(offset) })
}
