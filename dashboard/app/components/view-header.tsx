import type { ComponentChildren, JSX } from 'preact'

interface ViewHeaderProps {
  readonly title: string
  /** The heading's ID, for a section's `aria-labelledby`. */
  readonly id?: string
  /** The list that contains the item. */
  readonly parent?: { readonly title: string; readonly href: string }
  /** Facts and badges beside the title. */
  readonly detail?: ComponentChildren
  /** The view's actions, with the primary one last. */
  readonly children?: ComponentChildren
}

export function ViewHeader({ title, id, parent, detail, children }: ViewHeaderProps): JSX.Element {
  return (
    <div class="view-header">
      <div class="heading">
        {parent !== undefined && (
          <span class="parent">
            <a href={parent.href}>{parent.title}</a>
          </span>
        )}
        <h2 id={id}>{title}</h2>
        <div class="heading muted">{detail}</div>
      </div>
      <div class="buttons">{children}</div>
    </div>
  )
}
