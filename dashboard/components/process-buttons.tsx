import type { JSX } from 'preact'
import type { ProcessState } from '../../observer/model/frame.ts'
import { useDashboard } from '../state/context.ts'
import { ActionButton } from './action-button.tsx'

interface ProcessButtonsProps {
  /** Such as `broker 1`. */
  readonly target: string
  /** Its path in the control API, such as `/brokers/1`. */
  readonly path: string
  readonly process: ProcessState
}

/** The buttons of a broker or worker. Each keeps its place, and the focus, when its verb changes. */
export function ProcessButtons({ target, path, process }: ProcessButtonsProps): JSX.Element | null {
  if (useDashboard().page.features === null) return null
  const isStopped = process === 'stopped'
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
