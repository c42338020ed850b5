import type { JSX } from 'preact'
import type { Endpoint, MessageDetail, MessageState } from '../../observer/model/traffic.ts'
import { Badge } from '../components/badge.tsx'
import { useDashboard } from '../state/context.ts'

export interface MessageInspectorProps {
  /** Null if the message is not kept. */
  readonly detail: MessageDetail | null
  /** Adds the sender, the receiver and the status. */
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
          {compact(detail.decoded)}
        </pre>
      )}
    </section>
  )
}

function Route({ message }: { readonly message: MessageState }): JSX.Element {
  const { nodes } = useDashboard().frame
  const { from, to, status, error } = message
  const nameOf = (endpoint: Endpoint): string => {
    if (typeof endpoint === 'string') return endpoint
    const isBroker = nodes.find(({ id }) => id === endpoint)?.isBroker ?? true
    return `${isBroker ? 'broker' : 'controller'} ${endpoint}`
  }
  return (
    <p class="muted">
      From {nameOf(from)} to {nameOf(to)}{' '}
      {(status === 'lost' || status === 'blocked') && <Badge tone="bad">{status}</Badge>}{' '}
      {error !== undefined && <Badge tone="bad">{error}</Badge>}
    </p>
  )
}

/** The box is narrow, so this drops the brackets and the quotes of names, and halves the indentation. */
function compact(json: string): string {
  return json
    .split('\n')
    .filter((line) => !/^ *[\]{}],?$/.test(line) || /^ {4,}{$/.test(line))
    .map((line) => line.replace(/^( *)"([^"\\]*)":/, '$1$2:').replace(/(?: [[{]|,)$/, ''))
    .map((line) => line.replace(/^ +/, (spaces) => ' '.repeat(spaces.length / 2 - 1)))
    .join('\n')
    .replaceAll(/^( *){\n */gm, (_, spaces: string) => `${spaces.slice(1)}- `)
}
