import type { JSX } from 'preact'
import type { MessageState } from '../../../../fixture/observer/model/traffic.ts'
import { useDashboard, useTimeFormat } from '../../state/context.ts'
import { describeMessage } from './message-text.ts'

/** An older event would seem to describe the picture, which has moved on. */
const RECENT_MS = 3000

/** One line with the active faults, and with a message or else a recent notable event. */
export function Caption({ message }: { readonly message: MessageState | undefined }): JSX.Element {
  const { frame, feed } = useDashboard()
  const formatTime = useTimeFormat()
  const [fault] = frame.faults
  const more = frame.faults.length > 1 ? ` (+${frame.faults.length - 1})` : ''
  const events = feed
    .slice(-20)
    .filter(({ atMs, text }) => frame.atMs - atMs < RECENT_MS && text !== fault?.text)
  const event = events.findLast(({ level }) => level !== 'info')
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
        <span class="muted">{`${formatTime(event.atMs)} ${event.text}`}</span>
      )}
    </p>
  )
}
