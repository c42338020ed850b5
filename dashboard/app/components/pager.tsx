import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { formatNumber } from '../format.ts'

interface Page<Item> {
  readonly items: readonly Item[]
  /** The buttons; null if everything fits on one page. */
  readonly pager: JSX.Element | null
}

/** Keeps the DOM small however long the list is. `noun` is the plural for the labels. */
export function usePage<Item>(all: readonly Item[], size: number, noun: string): Page<Item> {
  const [wanted, setPage] = useState(0)
  const last = Math.max(0, Math.ceil(all.length / size) - 1)
  const page = Math.min(wanted, last)
  const items = all.slice(page * size, (page + 1) * size)
  if (last === 0) return { items, pager: null }
  const button = (verb: string, to: number): JSX.Element => (
    <button
      aria-label={`${verb} ${noun}`}
      aria-disabled={to < 0 || to > last}
      onClick={() => setPage(Math.max(0, Math.min(last, to)))}
    >
      {verb}
    </button>
  )
  const range = `${formatNumber(page * size + 1)}–${formatNumber(page * size + items.length)}`
  const pager = (
    <div class="buttons pager">
      {button('Previous', page - 1)}
      <span>{`${range} of ${formatNumber(all.length)} ${noun}`}</span>
      {button('Next', page + 1)}
    </div>
  )
  return { items, pager }
}
