import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { isJsonContainer } from '../../../model/json-outline.ts'
import type { Payload } from '../../../model/records.ts'
import { CopyButton } from '../../components/copy-button.tsx'
import { FORMAT_NAMES, formatBytes } from '../../format.ts'
import { FoldedSchema } from './folded-schema.tsx'
import { bytesOf, formatHex, HexDump } from './hex-dump.tsx'
import { JsonTree } from './json-tree.tsx'
import { WholeText } from './long-text.tsx'

const TITLES = { key: 'Key', value: 'Value' } as const

type View = 'JSON' | 'Preview' | 'Text' | 'Hex'

interface PayloadViewProps {
  readonly part: 'key' | 'value'
  readonly payload: Payload | null
  /** Set if the server has the topic's schemas. */
  readonly topic?: string
  /** Whether only a description of the bytes is known, as in a replay. */
  readonly isSample: boolean
}

export function PayloadView(props: PayloadViewProps): JSX.Element {
  const { part, payload } = props
  const absent = part === 'key' ? 'null' : 'null (tombstone)'

  return (
    <div class="payload" role="group" aria-label={TITLES[part]}>
      {payload === null || payload.text === '' ? (
        <div class="heading">
          <strong>{TITLES[part]}</strong> <i class="muted">{payload === null ? absent : 'empty'}</i>
        </div>
      ) : (
        <Content {...props} payload={payload} />
      )}
    </div>
  )
}

function Content({
  part,
  payload,
  topic,
  isSample,
}: PayloadViewProps & { readonly payload: Payload }): JSX.Element {
  const { schema, sizeBytes, isTruncated, decodeError, decodeWarning } = payload
  const views = useMemo(() => viewsOf(payload, isSample), [payload, isSample])
  const [view = 'Text', setView] = useState(views[0])
  const body = useMemo(() => renderBody(payload, view), [payload, view])

  return (
    <>
      <div class="heading">
        <strong>{TITLES[part]}</strong>
        <span class="muted">
          {!isSample && formatBytes(sizeBytes)}
          {payload.text.startsWith('\uFEFF') && ' · BOM'}
          {schema !== undefined && ` · ${FORMAT_NAMES[schema.type]} · ID ${schema.id}`}
        </span>
        <span class="views">
          {views.map((each) => (
            <button key={each} aria-pressed={each === view} onClick={() => setView(each)}>
              {each}
            </button>
          ))}
        </span>
        <CopyButton label={`Copy ${part}`} text={() => textOf(payload, view)} />
      </div>
      {decodeError !== undefined && <p class="callout warn">Not decoded: {decodeError}</p>}
      {decodeWarning !== undefined && <p class="callout warn">Incomplete: {decodeWarning}</p>}
      {isTruncated && <p class="callout warn">This page has only a part of the {part}.</p>}
      {body}
      {typeof schema?.id === 'number' && topic !== undefined && (
        <FoldedSchema subject={`${topic}-${part}`} id={schema.id} />
      )}
    </>
  )
}

function viewsOf(
  { text, isBinary, isTruncated, preview, schema, hex }: Payload,
  isSample: boolean,
): readonly View[] {
  if (isBinary) return ['Hex', 'Text']

  const views: readonly (View | false)[] = [
    isJsonContainer(text) && 'JSON',
    isTruncated && preview !== undefined && 'Preview',
    'Text',
    !isSample && (schema === undefined || hex !== undefined) && 'Hex',
  ]
  return views.filter((view) => view !== false)
}

function textOf(payload: Payload, view: View): string {
  if (view === 'Hex') return formatHex(bytesOf(payload))
  if (view === 'Preview') return payload.preview?.text ?? ''
  return payload.isBinary ? new TextDecoder().decode(bytesOf(payload)) : payload.text
}

function renderBody(payload: Payload, view: View): JSX.Element {
  if (view === 'Hex') return <HexDump payload={payload} />

  const text = textOf(payload, view)
  const isTree = view === 'JSON' || (view === 'Preview' && isJsonContainer(text))
  return (
    <div key={view} class="payload-body" tabIndex={0}>
      {isTree ? <JsonTree json={text} /> : <WholeText text={text} />}
    </div>
  )
}
