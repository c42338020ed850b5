import type { JSX } from 'preact'
import { isTaught } from '../../../model/concepts.ts'
import type { MessageState } from '../../../../failures/history/traffic.ts'
import { useDashboard, useTimeFormat } from '../../state/context.ts'
import { describeMessage } from './message-text.ts'

/** An older event would seem to describe the picture, which has moved on. */
const RECENT_MS = 3000

interface CaptionProps {
  readonly message: MessageState | undefined
  readonly omitted: readonly string[]
}

/** The selected message, the limits of the picture, the active faults and a recent notable event. */
export function Caption({ message, omitted }: CaptionProps): JSX.Element {
  const { frame, feed, taught, isBusy } = useDashboard()
  const formatTime = useTimeFormat()

  const [fault] = frame.faults
  const more = frame.faults.length > 1 ? ` (+${frame.faults.length - 1})` : ''
  const event = feed
    .slice(-20)
    .findLast(
      ({ atMs, text, level }) =>
        level !== 'info' && frame.atMs - atMs < RECENT_MS && text !== fault?.text,
    )
  const text = message === undefined ? '' : describeMessage(message, frame.nodes)

  return (
    <p class="caption">
      <b role="status" title={text}>
        {text}
      </b>
      {omitted.length > 0 && (
        <span class="omitted" title={omitted.join(', ')}>
          Not shown: {omitted.join(', ')}.
        </span>
      )}
      {fault !== undefined && (
        <span class="fault" title={frame.faults.map(({ text }) => text).join('\n')}>
          ⚡ {fault.text + more}
        </span>
      )}
      {isBusy === true && <span class="muted">Messages are too fast to animate.</span>}
      {message === undefined && event !== undefined && isTaught(taught, 'leader-epoch') && (
        <span class="muted wide-only">{`${formatTime(event.atMs)} ${event.text}`}</span>
      )}
    </p>
  )
}
