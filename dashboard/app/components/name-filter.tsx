import type { JSX } from 'preact'
import { useState } from 'preact/hooks'

interface NameFilter {
  readonly matches: (name: string) => boolean
  readonly input: JSX.Element
}

/** A search box that ignores case. `noun` is the plural for its label. */
export function useNameFilter(noun: string): NameFilter {
  const [search, setSearch] = useState('')

  return {
    matches: (name) => name.toLowerCase().includes(search),
    input: (
      <input
        type="search"
        aria-label={`Filter ${noun}`}
        placeholder={`Filter ${noun}`}
        onInput={({ currentTarget }) => setSearch(currentTarget.value.trim().toLowerCase())}
      />
    ),
  }
}
