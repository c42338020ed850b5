import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import { Dialog } from './dialog.tsx'
import { Icon } from './icon.tsx'

const CONFIRMATION_MS = 2000

interface CopyButtonProps {
  /** A function is called at the click. */
  readonly text: string | (() => string)
  /** Such as `Copy link`. */
  readonly label: string
}

/** Shows the text for copying by hand where the page may not use the clipboard, as over HTTP. */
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
