import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { findEnvelopePayload, membersOf, type JsonMember } from '../../../model/json-outline.ts'
import { Icon } from '../../components/icon.tsx'
import { formatCount, formatNumber } from '../../format.ts'
import { LongText } from './long-text.tsx'

const FIRST_MEMBERS = 100
const MORE_MEMBERS = 500
const OPEN_LINES = 600
const OPEN_DEPTH = 8
const FOLDED_LENGTH = 60

/** Shows a valid JSON object or array. Every value is shown as it was written. */
export function JsonTree({ json }: { readonly json: string }): JSX.Element {
  return <Container name={null} text={json.trim()} depth={0} openLines={OPEN_LINES} />
}

interface ContainerProps extends Omit<JsonMember, 'start'> {
  readonly depth: number
  /** The number of lines that are expanded initially. */
  readonly openLines: number
}

function Container({ name, text, depth, openLines }: ContainerProps): JSX.Element {
  const members = useMemo(() => membersOf(text), [text])
  const [limit, setLimit] = useState(FIRST_MEMBERS)
  const shown = members.slice(0, limit)
  const [isOpen, setIsOpen] = useState(depth < OPEN_DEPTH && shown.length <= openLines)

  const isEnvelope = depth === 0 && findEnvelopePayload(members) !== undefined
  const share = (openLines - shown.length) / shown.filter(isFoldable).length
  const noun = text.startsWith('[') ? 'item' : 'field'
  const renderMember = (member: JsonMember, index: number): JSX.Element => {
    if (!isFoldable(member)) return <Leaf key={index} {...member} />
    const lines = isEnvelope && member.name === '"schema"' ? 0 : share
    return <Container key={index} {...member} depth={depth + 1} openLines={lines} />
  }

  return (
    <div>
      <button class="json-fold" aria-expanded={isOpen} onClick={() => setIsOpen(!isOpen)}>
        <Icon name={isOpen ? 'down' : 'forward'} />
        {name !== null && <span class="json-name">{name}: </span>}
        {isOpen ? text[0] : `${text[0]}…${text.at(-1)}`}{' '}
        <span class="muted">
          {formatCount(members.length, noun)}
          {!isOpen && name === null && ` · ${text.slice(1, -1).slice(0, FOLDED_LENGTH)}`}
        </span>
      </button>
      {isOpen && (
        <>
          <div class="json-members">
            {shown.map(renderMember)}
            {members.length > limit && (
              <button class="inline" onClick={() => setLimit(limit + MORE_MEMBERS)}>
                Show more ({formatNumber(members.length - limit)} left)
              </button>
            )}
          </div>
          <div class="json-leaf">{text.at(-1)}</div>
        </>
      )}
    </div>
  )
}

function Leaf({ name, text }: JsonMember): JSX.Element {
  return (
    <div class="json-leaf">
      {name !== null && (
        <span class="json-name">
          <LongText text={name} />:{' '}
        </span>
      )}
      <span class={text.startsWith('"') ? 'json-string' : undefined}>
        <LongText text={text} />
      </span>
    </div>
  )
}

function isFoldable({ text }: JsonMember): boolean {
  return /^[{[]\s*[^\s}\]]/.test(text)
}
