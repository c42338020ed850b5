import type { JSX } from 'preact'
import { useEffect, useState } from 'preact/hooks'
import type { AddressBar } from './address-bar.ts'
import { Dialog } from '../components/dialog.tsx'

const CONFIRMATION_MS = 2000

/** Shows the link for copying by hand where the page may not use the clipboard, as over HTTP. */
export function CopyLink({
  addressBar,
}: {
  readonly addressBar: Pick<AddressBar, 'url'>
}): JSX.Element {
  const [isCopied, setIsCopied] = useState(false)
  const [shown, setShown] = useState<string | null>(null)
  useEffect(() => {
    const timer = isCopied ? setTimeout(() => setIsCopied(false), CONFIRMATION_MS) : undefined
    return () => clearTimeout(timer)
  }, [isCopied])
  const copy = async (): Promise<void> => {
    const url = addressBar.url()
    try {
      await navigator.clipboard.writeText(url)
      setIsCopied(true)
    } catch {
      setShown(url)
    }
  }
  return (
    <>
      <button class="copy-link" aria-live="polite" onClick={() => void copy()}>
        {isCopied ? 'Copied' : 'Copy link'}
      </button>
      {shown !== null && (
        <Dialog title="Copy this link" class="run-details" onClose={() => setShown(null)}>
          <p>The browser does not let this page use the clipboard.</p>
          <textarea
            aria-label="Link"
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
