import type { ComponentChildren, JSX } from 'preact'
import { useId, useLayoutEffect, useRef } from 'preact/hooks'

interface DialogProps {
  readonly title: string
  readonly class?: string
  readonly onClose: () => void
  readonly children: ComponentChildren
}

/** A modal dialog. Following a link in it, or clicking beside it, closes it. */
export function Dialog({ title, class: name, onClose, children }: DialogProps): JSX.Element {
  const id = useId()
  const dialog = useRef<HTMLDialogElement>(null)
  useLayoutEffect(() => dialog.current?.showModal(), [])
  const close = (): void => dialog.current?.close()
  const onClick = ({ target }: MouseEvent): void => {
    if (target === dialog.current || (target as Element).closest('a, .closes') !== null) close()
  }
  return (
    <dialog ref={dialog} class={name} aria-labelledby={id} onClose={onClose} onClick={onClick}>
      <div>
        <div class="heading">
          <h2 id={id}>{title}</h2>
          <button class="closes">Close</button>
        </div>
        {children}
      </div>
    </dialog>
  )
}
