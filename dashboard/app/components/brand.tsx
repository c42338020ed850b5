import type { JSX } from 'preact'

/** The page's main heading. The logo shows three partitions. */
export function Brand({ subtitle }: { readonly subtitle?: string }): JSX.Element {
  return (
    <h1 class="brand">
      <svg viewBox="0 0 24 24" aria-hidden="true">
        <rect width="24" height="24" rx="6" />
        <path d="M5 7h14M5 12h9M5 17h14" />
      </svg>
      <span class="name">Kafkette</span>{' '}
      {subtitle !== undefined && (
        <span class="subtitle" title={subtitle}>
          {subtitle}
        </span>
      )}
    </h1>
  )
}
