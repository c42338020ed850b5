import type { JSX } from 'preact'
import { useEffect } from 'preact/hooks'

const SUCCESS_MS = 8000

export interface Toast {
  readonly text: string
  readonly isError: boolean
}

interface ToastsProps {
  readonly toast: Toast | null
  readonly onDismiss: () => void
}

/** The result of the latest action. An error stays until the viewer dismisses it. */
export function Toasts({ toast, onDismiss }: ToastsProps): JSX.Element {
  useEffect(() => {
    const timer = toast?.isError === false ? setTimeout(onDismiss, SUCCESS_MS) : undefined
    return () => clearTimeout(timer)
  }, [toast])

  // A screen reader announces only the changes of a region that already exists.
  return (
    <div class="toasts">
      <div role="alert">
        {toast?.isError === true && (
          <div class="toast">
            <p>{toast.text}</p>
            <button onClick={onDismiss}>Dismiss</button>
          </div>
        )}
      </div>
      <div aria-live="polite">
        {toast?.isError === false && <p class="toast good">{toast.text}</p>}
      </div>
    </div>
  )
}
