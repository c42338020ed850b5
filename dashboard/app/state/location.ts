import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import type { TraceDetails } from '../../model/trace.ts'

export type ViewName =
  | 'map'
  | 'flow'
  | 'cluster'
  | 'topics'
  | 'groups'
  | 'transactions'
  | 'connect'
  | 'windows'
  | 'mirror'
  | 'schemas'
  | 'requests'

/** The URL fragment: `#groups?id=billing`. `id` selects an item of the view. */
export interface PageLocation extends Fragment {
  readonly id: string | null
}

interface Fragment {
  readonly view: string
  readonly query: URLSearchParams
}

export function openingView(trace: TraceDetails | undefined): ViewName {
  return trace === undefined ? 'flow' : 'topics'
}

export function linkTo(
  view: ViewName,
  id?: string,
  query: Readonly<Record<string, string>> = {},
): string {
  const text = new URLSearchParams(id === undefined ? query : { id, ...query }).toString()
  return text === '' ? `#${view}` : `#${view}?${text}`
}

export function useLocation(): PageLocation {
  const [hash, setHash] = useState(location.hash)
  useLayoutEffect(() => {
    const update = (): void => setHash(location.hash)
    update()
    addEventListener('hashchange', update)
    return () => removeEventListener('hashchange', update)
  }, [])
  const { view, query } = useMemo(() => parseFragment(hash), [hash])
  return { view, query, id: query.get('id') }
}

export function parseFragment(hash: string): Fragment {
  const [view = '', ...query] = hash.slice(1).split('?')
  return { view, query: new URLSearchParams(query.join('?')) }
}
