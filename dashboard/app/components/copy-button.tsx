import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { Dialog } from './dialog.tsx'
import { Icon } from './icon.tsx'

const CONFIRMATION_MS = 2000

interface CopyButtonProps {
  /** If this is a function, the button calls it when it is clicked. */
  readonly text: string | (() => string)
  readonly label: string
}

/** Falls back to showing the text if the clipboard API is unavailable, as it is over HTTP. */
export function CopyButton({ text, label }: CopyButtonProps): JSX.Element {
  const [isCopied, setIsCopied] = useState(false)
  const [shown, setShown] = useState<string | null>(null)

  useEffect(() => {
    const timer = isCopied ? setTimeout(() => setIsCopied(false), CONFIRMATION_MS) : undefined
    return () => clearTimeout(timer)
  }, [isCopied])

  const copy = async (): Promise<void> => {
    const copied = typeof text === 'string' ? text : text()
    try {
      await navigator.clipboard.writeText(copied)
      setIsCopied(true)
    } catch {
      setShown(copied)
    }
  }

  return (
    <>
      <button type="button" class="quiet stays-open" onClick={() => void copy()}>
        <Icon name={isCopied ? 'check' : 'copy'} /> {label}
      </button>
      <span class="visually-hidden" aria-live="polite">
        {isCopied && 'Copied'}
      </span>
      {shown !== null && (
        <Dialog title={label} onClose={() => setShown(null)}>
          <p>The browser does not let this page use the clipboard.</p>
          <textarea
            aria-label="Text to copy"
            rows={4}
            readOnly
            autofocus
            value={shown}
            onFocus={({ currentTarget }) => currentTarget.select()}
          />
        </Dialog>
      )}
    </>
  )
}
