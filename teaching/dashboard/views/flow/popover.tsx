import type { ComponentChildren, JSX } from 'preact'
import { useState } from 'preact/hooks'

interface PopoverProps {
  readonly title: string
  readonly children: ComponentChildren
}

/** Its content exists only while it is open, so that new frames cost nothing otherwise. */
export function Popover({ title, children }: PopoverProps): JSX.Element {
  const [isOpen, setIsOpen] = useState(false)
  return (
    <details
      class="popover"
      name="flow"
      onToggle={({ currentTarget }) => setIsOpen(currentTarget.open)}
      onKeyDown={({ key, currentTarget }) => {
        if (key !== 'Escape') return
        currentTarget.open = false
        currentTarget.querySelector('summary')?.focus()
      }}
    >
      <summary>{title}</summary>
      {isOpen && children}
    </details>
  )
}
