import type { JSX } from 'preact'

/** Says why a view's data could not be refreshed. */
export function Problem({ error }: { readonly error: string | null }): JSX.Element | null {
  return error === null ? null : <p class="problem">{error}</p>
}
