import type { ComponentChildren, JSX } from 'preact'
import { useMemo } from 'preact/hooks'
import { isTaught, type Taught } from '../../../model/concepts.ts'
import type { MessagePartition, MessageState } from '../../../../failures/history/traffic.ts'
import { cellText } from './cell-text.ts'
import { rem } from './geometry.ts'
import { keyColour } from './key-colour.ts'
import type { Spot } from './routes.ts'

/** In a narrower gutter, a message is a dot. */
const MIN_LABEL_WIDTH = 4

interface TokenProps {
  readonly message: MessageState
  readonly partition: MessagePartition | null
  readonly spot: Spot
  readonly taught: Taught
  readonly isMarked: boolean
  readonly isStopped: boolean
  readonly onSelect: (id: number) => void
}

/** A message in flight. It is never larger than its gutter. */
export function Token(props: TokenProps): JSX.Element {
  const { message, partition, taught, isMarked, isStopped, onSelect } = props
  const { x, y, anchor, gutter } = props.spot
  const { status } = message
  const problem = status === 'blocked' || (status === 'lost' && isStopped) ? status : null

  const content = useMemo(
    () => (
      <>
        {contentOf(message, partition, isTaught(taught, 'offset'))}
        {problem !== null && (
          <span class={`pill ${problem}`} data-sign="✕">
            {problem}
          </span>
        )}
      </>
    ),
    [message, partition, problem, taught],
  )

  return (
    <div
      class={`token${isMarked ? ' marked' : ''}${gutter.width < MIN_LABEL_WIDTH ? ' dot' : ''}`}
      style={{
        transform: `translate(${shift(x, anchor.x)},${shift(y, anchor.y)})`,
        maxWidth: rem(gutter.width),
        maxHeight: rem(gutter.height),
      }}
      data-message={message.id}
      // A click would miss a message that moves on before the button is released.
      onPointerDown={isTaught(taught, 'message') ? () => onSelect(message.id) : undefined}
    >
      {content}
    </div>
  )
}

/** Whole pixels keep the text sharp, and are cheaper to composite. */
function shift(position: number, anchor: number): string {
  return `round(${rem(position)} - ${(anchor * 100).toFixed(1)}%, 1px)`
}

function contentOf(
  message: MessageState,
  partition: MessagePartition | null,
  showsOffsets: boolean,
): JSX.Element {
  const { api, kind, isResponse, partitions } = message
  // An error of one partition does not concern the others.
  const error =
    partition !== null && partitions.some((each) => each.error !== undefined)
      ? partition.error
      : message.error
  if (error !== undefined)
    return (
      <span class="pill error" data-sign="✕">
        ✕ {breakable(error)}
      </span>
    )

  const { records: [record] = [], count = 0 } = partition ?? {}
  const offset = showsOffsets ? (record?.offset ?? -1) : -1
  if (api === 'Produce' && isResponse) {
    const offsets = offset < 0 ? '' : ` @${offset}${count > 1 ? `–${offset + count - 1}` : ''}`
    return (
      <span class="pill ack" data-sign="✓">
        ✓ ack{offsets}
      </span>
    )
  }

  if (record === undefined) {
    return (
      <span class={`pill ${kind}`} data-sign="·">
        {isResponse && '↩\u00A0'}
        {breakable(api)}
      </span>
    )
  }

  const [text = ''] = cellText(record, false, 9)
  return (
    <span
      class={`chip ${record.marker === undefined ? (record.transaction ?? '') : 'marker'}`}
      style={{ '--key': keyColour(record.key) }}
      data-sign={Array.from(text)[0]}
    >
      <b>{text}</b>
      {offset >= 0 && ` @${offset}`}
      {count > 1 && ` +${count - 1}`}
    </span>
  )
}

/** Lets the name of an API or an error wrap between its words. */
function breakable(name: string): ComponentChildren {
  return name.split(/(?<=_)|(?<=[a-z])(?=[A-Z])/).flatMap((word) => [word, <wbr />])
}
