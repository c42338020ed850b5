import type { JSX } from 'preact'
import type { MessageState } from '../../../observer/model/traffic.ts'
import { formatElapsed } from '../../format.ts'
import { useDashboard } from '../../state/context.ts'
import { describeMessage } from './message-text.ts'

/** One line with the active faults, and with a message or else the latest notable event. */
export function Caption({ message }: { readonly message: MessageState | undefined }): JSX.Element {
  const { frame, feed } = useDashboard()
  const [fault] = frame.faults
  const more = frame.faults.length > 1 ? ` (+${frame.faults.length - 1})` : ''
  const event = feed.findLast(({ level, text }) => level !== 'info' && text !== fault?.text)
  const text = message === undefined ? '' : describeMessage(message, frame.nodes)
  return (
    <p class="caption">
      {fault !== undefined && (
        <span class="fault" title={frame.faults.map(({ text }) => text).join('\n')}>
          ⚡ {fault.text + more}
        </span>
      )}
      <b role="status" title={text}>
        {text}
      </b>
      {message === undefined && event !== undefined && (
        <span class="muted">{`${formatElapsed(event.atMs)} ${event.text}`}</span>
      )}
    </p>
  )
}
