import { useCallback, useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import type { Frame } from '../../model/frame.ts'
import type { MessageDetail, MessageState } from '../../../failures/history/traffic.ts'
import { messageOf } from '../format.ts'
import type { ShellProps } from '../shell.tsx'
import { MessageInspector } from './message-inspector.tsx'

/** The flow view lists messages that have left the frame. */
const REMEMBERED = 1000

interface Selection {
  readonly id: number
  readonly message: MessageState | undefined
  readonly detail: MessageDetail | null
  readonly missingText?: string
}

/** Returns the message inspector's props for a live page or a replay. `load` must be stable. */
export function useInspector(
  { messages }: Frame,
  load: (id: number) => Promise<MessageDetail | null>,
): Pick<ShellProps, 'selectedMessage' | 'onSelectMessage' | 'inspector'> {
  const [selection, setSelection] = useState<Selection | null>(null)
  const known = useMemo(() => new Map<number, MessageState>(), [])
  const wanted = useRef<number | null>(null)
  useMemo(() => {
    for (const message of messages) known.set(message.id, message)
    for (const id of known.keys()) if (known.size > REMEMBERED) known.delete(id)
  }, [known, messages])
  const select = useCallback(
    (id: number | null): void => {
      wanted.current = id
      if (id === null) return setSelection(null)
      const message = known.get(id)
      const show = (detail: MessageDetail | null, missingText?: string): void => {
        if (wanted.current === id) setSelection({ id, message, detail, missingText })
      }
      load(id).then(show, (error: unknown) => show(null, messageOf(error)))
    },
    [known, load],
  )
  useLayoutEffect(() => {
    const onKeyDown = ({ key }: KeyboardEvent): void => {
      if (key === 'Escape') select(null)
    }
    addEventListener('keydown', onKeyDown)
    return () => removeEventListener('keydown', onKeyDown)
  }, [select])
  return {
    selectedMessage: selection?.id ?? null,
    onSelectMessage: select,
    inspector: selection !== null && (
      <MessageInspector {...selection} onClose={() => select(null)} />
    ),
  }
}
