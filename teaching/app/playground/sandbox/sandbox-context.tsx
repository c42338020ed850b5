import { createContext, type JSX } from 'preact'
import { useContext } from 'preact/hooks'
import type { SandboxAction, SandboxState } from '../../../model/sandbox.ts'

export interface Sandbox {
  readonly state: SandboxState
  /** Rejects if the action is not possible now. */
  readonly act: (action: SandboxAction) => Promise<void>
  /** Like `act`, but shows the error. */
  readonly attempt: (action: SandboxAction) => void
}

export const SandboxContext = createContext<Sandbox | null>(null)

export function useSandbox(): Sandbox & { allows: (kind: SandboxAction['kind']) => boolean } {
  const sandbox = useContext(SandboxContext)
  if (sandbox === null) throw new Error('useSandbox requires a SandboxPanel')

  return { ...sandbox, allows: (kind) => sandbox.state.allowed?.includes(kind) ?? true }
}

interface ActButtonProps {
  readonly action: SandboxAction
  readonly children: string
  /** Completes the accessible name, if several buttons have the same text. */
  readonly of?: string
  readonly isDisabled?: boolean
}

/** Renders nothing if the challenge does not allow the action. */
export function ActButton({
  action,
  children,
  of,
  isDisabled = false,
}: ActButtonProps): JSX.Element | null {
  const { attempt, allows } = useSandbox()
  if (!allows(action.kind)) return null

  return (
    <button
      type="button"
      aria-label={of === undefined ? undefined : `${children}: ${of}`}
      aria-disabled={isDisabled}
      onClick={() => !isDisabled && attempt(action)}
    >
      {children}
    </button>
  )
}
