import type { ComponentChildren, JSX } from 'preact'

interface EmptyStateProps {
  readonly title: string
  /** Advice for the viewer. */
  readonly children?: ComponentChildren
}

export function EmptyState({ title, children }: EmptyStateProps): JSX.Element {
  return (
    <div class="empty-state">
      <strong>{title}</strong>
      {children}
    </div>
  )
}
