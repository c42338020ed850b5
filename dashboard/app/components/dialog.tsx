import type { ComponentChildren, JSX } from 'preact'
import { useId, useLayoutEffect, useRef } from 'preact/hooks'
import { IconButton } from './icon-button.tsx'

interface DialogProps {
  readonly title: string
  readonly class?: string
  readonly onClose: () => void
  readonly children: ComponentChildren
}

/**
 * A modal dialog. It closes on a click on a link or a `.closes` element inside it, and on a click
 * on the backdrop unless the viewer has entered text.
 */
export function Dialog({ title, class: name, onClose, children }: DialogProps): JSX.Element {
  const id = useId()
  const dialog = useRef<HTMLDialogElement>(null)
  const hasInput = useRef(false)

  useLayoutEffect(() => {
    const opener = document.activeElement as HTMLElement | null
    dialog.current?.showModal()

    // The browser restores the focus when a dialog closes, but not when it is removed.
    return () =>
      queueMicrotask(() => {
        if (document.activeElement === document.body) opener?.focus()
      })
  }, [])

  const close = (): void => dialog.current?.close()
  const onClick = ({ target }: MouseEvent): void => {
    const isBeside = target === dialog.current
    if (isBeside ? !hasInput.current : (target as Element).closest('a, .closes') !== null) close()
  }

  return (
    <dialog
      ref={dialog}
      class={name}
      aria-labelledby={id}
      onClose={onClose}
      onClick={onClick}
      onInput={() => (hasInput.current = true)}
    >
      <div>
        <div class="heading">
          <h2 id={id}>{title}</h2>
          <IconButton icon="close" label="Close" onClick={close} />
        </div>
        {children}
      </div>
    </dialog>
  )
}
