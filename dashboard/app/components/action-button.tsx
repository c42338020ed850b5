import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { request, useAction, type ServerCall } from '../state/requests.ts'
import type { ProcessState } from '../../model/frame.ts'
import { hasExited } from '../../model/process-state.ts'
import { useDashboard } from '../state/context.ts'

interface ActionButtonProps {
  readonly verb: string
  /** Completes the accessible name, because a page has many buttons with the same verb. */
  readonly target: string
  /** Null disables the button. */
  readonly call: ServerCall | null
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

interface ProcessButtonsProps {
  /** Such as `broker 1`. */
  readonly target: string
  /** The path of the broker or worker in the control API, such as `/brokers/1`. */
  readonly path: string
  readonly process: ProcessState
}

/** The buttons of a broker or worker. Each keeps its place, and the focus, when its verb changes. */
export function ProcessButtons({ target, path, process }: ProcessButtonsProps): JSX.Element | null {
  if (useDashboard().page.features === null) return null
  const isStopped = hasExited(process)
  const button = (verb: string, isEnabled: boolean): JSX.Element => (
    <ActionButton
      verb={verb}
      target={target}
      call={isEnabled ? { method: 'POST', path: `control${path}/${verb.toLowerCase()}` } : null}
    />
  )
  return (
    <div class="buttons">
      {button(isStopped ? 'Start' : 'Kill', true)}
      {button(process === 'paused' ? 'Resume' : 'Pause', !isStopped)}
      {button('Restart', !isStopped)}
    </div>
  )
}
