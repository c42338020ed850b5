import type { JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import type { MessageDetail, MessageState } from '../../../failures/history/traffic.ts'
import { Badge } from '../components/badge.tsx'
import { useDashboard } from '../state/context.ts'
import { nameOf } from '../views/flow/message-text.ts'

export interface MessageInspectorProps {
  /** Null if the message is not kept. */
  readonly detail: MessageDetail | null
  /** If set, the inspector also shows the sender, the receiver and the status. */
  readonly message?: MessageState | undefined
  /** Replaces the sentence that explains a null `detail`. */
  readonly missingText?: string
  /** Called for the Close button and for Escape. */
  readonly onClose?: () => void
}

/** A decoded message, for the `inspector` slot of a `Shell`. */
export function MessageInspector(props: MessageInspectorProps): JSX.Element {
  const { detail, message, missingText = 'This message is no longer kept.', onClose } = props
  const onKeyDown = ({ key }: KeyboardEvent): void => {
    if (key === 'Escape') onClose?.()
  }
  const fields = useMemo(() => detail && outline(detail.decoded), [detail])
  const untitled = message && `${message.api} ${message.isResponse ? 'response' : 'request'}`
  return (
    <section class="message-inspector" aria-label="Message" onKeyDown={onKeyDown}>
      <div class="title">
        <h2>{detail?.title ?? untitled ?? 'Message'}</h2>
        {onClose !== undefined && <button onClick={onClose}>Close</button>}
      </div>
      {message !== undefined && <Route message={message} />}
      <p aria-live="polite">{detail?.purpose ?? missingText}</p>
      {detail !== null && (
        <pre role="group" aria-label="Decoded message" tabIndex={0}>
          {fields}
        </pre>
      )}
    </section>
  )
}

function Route({ message }: { readonly message: MessageState }): JSX.Element {
  const { nodes } = useDashboard().frame
  const { from, to, status, error } = message
  return (
    <p class="muted">
      From {nameOf(from, nodes)} to {nameOf(to, nodes)}{' '}
      {(status === 'lost' || status === 'blocked') && <Badge tone="bad">{status}</Badge>}{' '}
      {error !== undefined && <Badge tone="bad">{error}</Badge>}
    </p>
  )
}

/** Formats JSON like YAML, which needs fewer lines and columns in the narrow inspector. */
function outline(json: string): string {
  return linesOf(JSON.parse(json)).join('\n')
}

function linesOf(value: unknown): readonly string[] {
  if (isInline(value)) return [JSON.stringify(value)]
  if (Array.isArray(value)) {
    return value.flatMap((item) => linesOf(item).map((line, i) => (i === 0 ? '- ' : '  ') + line))
  }
  return Object.entries(value as object).flatMap(([key, item]) => {
    // The names of record headers can be any text.
    const name = /^[\w.-]+$/.test(key) ? key : JSON.stringify(key)
    if (isInline(item)) return `${name}: ${JSON.stringify(item)}`
    const indent = Array.isArray(item) ? '' : '  '
    return [`${name}:`, ...linesOf(item).map((line) => indent + line)]
  })
}

function isInline(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return true
  return Array.isArray(value) ? value.every(isInline) : Object.keys(value).length === 0
}
