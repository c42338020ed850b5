import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { messageOf } from '../format.ts'
import { useDashboard } from '../state/context.ts'
import { Dialog } from './dialog.tsx'
import { Form, type FormValues } from './fields.tsx'

interface ConfirmDialogProps {
  readonly title: string
  /** The text of the confirming button. */
  readonly verb: string
  /** Describes the data that the action deletes. If set, the action is shown as destructive. */
  readonly loss?: string
  readonly isDisabled?: boolean
  /** Resolves with the success message once the cluster has confirmed the change. */
  readonly onConfirm: (values: FormValues) => Promise<string>
  readonly onClose: () => void
  readonly children?: ComponentChildren
}

/** Asks for confirmation of a cluster change. If the cluster rejects it, the dialog stays open. */
export function ConfirmDialog(props: ConfirmDialogProps): JSX.Element {
  const { title, verb, loss, isDisabled, onConfirm, onClose, children } = props
  const { reportError, reportSuccess } = useDashboard()
  const [isSent, setIsSent] = useState(false)
  const button = useRef<HTMLButtonElement>(null)

  // A dialog without a text field opens on Cancel, so that a stray Enter does not confirm it.
  useLayoutEffect(() => {
    button.current?.form?.querySelector<HTMLElement>('input, button')?.focus()
  }, [])

  // The viewer may close the dialog before the response arrives.
  const confirm = async (values: FormValues): Promise<void> => {
    setIsSent(true)
    try {
      reportSuccess(await onConfirm(values))
      if (button.current !== null) onClose()
    } catch (error) {
      if (button.current !== null) throw error
      reportError(messageOf(error))
    } finally {
      setIsSent(false)
    }
  }

  return (
    <Dialog title={title} class="confirm" onClose={onClose}>
      <Form label={verb} onSubmit={confirm}>
        {loss !== undefined && <p>{loss}</p>}
        {children}
        <div class="buttons">
          <button type="button" class="closes" disabled={isSent}>
            Cancel
          </button>
          <button
            ref={button}
            class={loss === undefined ? 'primary' : 'danger'}
            disabled={isDisabled}
          >
            {isSent ? 'Waiting for the cluster…' : verb}
          </button>
        </div>
      </Form>
    </Dialog>
  )
}
