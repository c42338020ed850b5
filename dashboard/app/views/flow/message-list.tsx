import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import type { Frame } from '../../../model/frame.ts'
import type { MessageState } from '../../../../failures/history/traffic.ts'
import { formatElapsed } from '../../format.ts'
import { describeMessage } from './message-text.ts'

const LENGTH = 30

/** The latest messages, newest first. A frame keeps each of them only for a moment. */
export class RecentMessages {
  #messages: readonly MessageState[] = []
  #last: readonly MessageState[] = []
  #showsRoutine = false

  update({ atMs, messages }: Frame, showsRoutine: boolean): readonly MessageState[] {
    const isCurrent = messages === this.#last && (this.#messages[0]?.sentMs ?? 0) <= atMs
    if (isCurrent && showsRoutine === this.#showsRoutine) return this.#messages

    this.#last = messages
    this.#showsRoutine = showsRoutine
    const earlier = this.#messages.filter(({ sentMs }) => sentMs <= atMs)
    const byId = new Map([...earlier, ...messages].map((message) => [message.id, message]))
    this.#messages = [...byId.values()]
      .filter(({ kind }) => showsRoutine || kind !== 'routine')
      .sort((a, b) => b.id - a.id)
      .slice(0, LENGTH)
    return this.#messages
  }
}

interface MessageListProps {
  readonly messages: readonly MessageState[]
  readonly nodes: Frame['nodes']
  readonly selected: number | null
  readonly onSelect: (id: number) => void
}

/** The list stops updating while it has the pointer or the focus. */
export function MessageList({
  messages,
  nodes,
  selected,
  onSelect,
}: MessageListProps): JSX.Element {
  const [held, setHeld] = useState<readonly MessageState[] | null>(null)
  const shown = held ?? messages
  const items = useMemo(
    () =>
      shown.map((message) => (
        <li key={message.id}>
          <button aria-pressed={message.id === selected} onClick={() => onSelect(message.id)}>
            <span class="muted">{formatElapsed(message.sentMs)}</span>
            <span>{describeMessage(message, nodes)}</span>
          </button>
        </li>
      )),
    [shown, nodes, selected, onSelect],
  )
  if (shown.length === 0) return <p class="empty">No messages yet.</p>
  return (
    <ol
      class="message-list"
      aria-label="Recent messages, newest first"
      onPointerEnter={() => setHeld(shown)}
      onPointerLeave={() => setHeld(null)}
      onFocusIn={() => setHeld(shown)}
      onFocusOut={({ currentTarget, relatedTarget }) => {
        if (!currentTarget.contains(relatedTarget as Node | null)) setHeld(null)
      }}
    >
      {items}
    </ol>
  )
}
