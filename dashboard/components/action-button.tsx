import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { request, useAction, type Call } from '../state/requests.ts'

interface ActionButtonProps {
  readonly verb: string
  /** Completes the accessible name, because a page has many buttons with the same verb. */
  readonly target: string
  /** Null disables the button. */
  readonly call: Call | null
  readonly onSend?: () => void
}

/** Sends a request. It uses `aria-disabled`, because a disabled button would lose the focus. */
export function ActionButton({ verb, target, call, onSend }: ActionButtonProps): JSX.Element {
  const run = useAction()
  const [pending, setPending] = useState<string | null>(null)
  const isDisabled = call === null || call.path === pending
  const send = async (): Promise<void> => {
    if (isDisabled) return
    setPending(call.path)
    onSend?.()
    await run(() => request(call))
    setPending((path) => (path === call.path ? null : path))
  }
  return (
    <button aria-label={`${verb} ${target}`} aria-disabled={isDisabled} onClick={() => void send()}>
      {verb}
    </button>
  )
}
