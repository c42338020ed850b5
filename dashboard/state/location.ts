import { useEffect, useState } from 'preact/hooks'

export type ViewName =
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
export interface Location {
  readonly view: string
  readonly id: string | null
}

export function linkTo(view: ViewName, id?: string): string {
  return id === undefined ? `#${view}` : `#${view}?${new URLSearchParams({ id }).toString()}`
}

export function useLocation(): Location {
  const [hash, setHash] = useState(location.hash)
  useEffect(() => {
    const update = (): void => setHash(location.hash)
    update()
    addEventListener('hashchange', update)
    return () => removeEventListener('hashchange', update)
  }, [])
  const [view = '', query = ''] = hash.slice(1).split('?')
  return { view, id: new URLSearchParams(query).get('id') }
}
