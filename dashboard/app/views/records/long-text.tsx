import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatNumber } from '../../format.ts'

const SHORT_LENGTH = 500
/** A block ends at a line break if it has one, and never splits a character. */
const BLOCKS = /.{1,8192}(?:\n|$)|.{1,8192}/gsu

/** Shows the start of a long text, and the rest on request. */
export function LongText({ text }: { readonly text: string }): JSX.Element {
  const [isWhole, setIsWhole] = useState(false)
  if (isWhole || text.length <= SHORT_LENGTH) return <WholeText text={text} />

  return (
    <>
      {text.slice(0, SHORT_LENGTH)}…{' '}
      <button class="inline" onClick={() => setIsWhole(true)}>
        Show all {formatNumber(text.length)} characters
      </button>
    </>
  )
}

/** The browser lays out only the visible blocks, so a megabyte does not freeze the page. */
export function WholeText({ text }: { readonly text: string }): JSX.Element {
  const blocks = text.match(BLOCKS) ?? []
  if (blocks.length <= 1) return <>{text}</>

  return (
    <>
      {blocks.map((block, index) => (
        <span key={index} class="text-block">
          {block}
        </span>
      ))}
    </>
  )
}
