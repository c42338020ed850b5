import type { ComponentChildren, JSX, RefObject } from 'preact'
import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { MessageEndpoint } from '../../../../../failures/history/traffic.ts'
import { Icon } from '../../../components/icon.tsx'
import type { PictureTarget } from '../../../state/picture-target.ts'
import { ControlsContext, type PictureControls } from './actions-provider.tsx'
import { cutsBetween, type Machine } from './picture-actions.ts'
import { powerVerb, VERBS } from './verbs.ts'

/** The buttons of a node, a client or a link. A click on the enclosing `article` opens the menu. */
export function TargetControls({ target }: { readonly target: PictureTarget }): JSX.Element | null {
  const controls = useContext(ControlsContext)
  if (controls === null) return null

  const { machines, canCut } = controls.actions
  const endpoints: readonly MessageEndpoint[] =
    target.kind === 'link' ? [target.from, target.to] : [target.id]
  const [machine, peer] = machines.filter(({ endpoint }) => endpoints.includes(endpoint))
  if (machine === undefined) return null

  if (target.kind === 'link') {
    if (!canCut || peer === undefined) return null
    return <LinkControl controls={controls} machine={machine} peer={peer} />
  }

  const hasActions = canCut || machine.verbs.length > 0 || machine.settings !== undefined
  return hasActions ? <MachineControls controls={controls} machine={machine} /> : null
}

/** Whether the picture has to leave room for controls. */
export function useHasControls(): boolean {
  return useContext(ControlsContext) !== null
}

interface MachineProps {
  readonly controls: PictureControls
  readonly machine: Machine
}

function LinkControl({
  controls,
  machine,
  peer,
}: MachineProps & { readonly peer: Machine }): JSX.Element {
  const { actions } = controls
  const name = `the link between ${machine.name} and ${peer.name}`
  const isCut = cutsBetween(actions.cuts, machine, peer).length > 0
  const root = useLastingFocus(name)

  return (
    <span ref={root} class="target-controls" data-target={name}>
      <QuickButton
        controls={controls}
        class={isCut ? 'heals' : 'cuts'}
        label={`${isCut ? 'Heal' : 'Cut'} ${name}`}
        action={() => (isCut ? actions.heal(machine, peer) : actions.cut(machine, peer))}
      >
        <Icon name={isCut ? 'brokenLink' : 'scissors'} />
      </QuickButton>
    </span>
  )
}

function MachineControls({ controls, machine }: MachineProps): JSX.Element {
  const { actions, openMenu } = controls
  const { endpoint, name, sender, process, verbs } = machine
  const root = useLastingFocus(name)
  const more = useRef<HTMLButtonElement>(null)
  const sentCount = useRef(0)

  const open = (): void => {
    if (more.current === null) return
    const anchor = more.current.getBoundingClientRect()
    more.current.focus({ preventScroll: true })
    openMenu({ endpoint, anchor, onClosed: () => restoreFocus(name, -1) })
  }

  useLayoutEffect(() => {
    const box = root.current?.closest('article')
    const onClick = (event: MouseEvent): void => {
      // A button's own handler may have removed the target from the page, but not from the path.
      const nearest = event
        .composedPath()
        .find((each) => each instanceof Element && each.matches('article, a, button'))
      if (nearest === box) open()
    }

    box?.addEventListener('click', onClick)
    return () => box?.removeEventListener('click', onClick)
  })

  const send = async (): Promise<unknown> => {
    // A single tap must not write a generated record to the topic of a real application.
    if (sender?.usesPageClient === true) return open()

    sentCount.current += 1
    const topic = sender?.topics[0] ?? ''
    return actions.send(machine, { topic, key: 'you', value: `hi-${sentCount.current}` })
  }

  const verb = powerVerb(process)
  const sendLabel =
    sender?.usesPageClient === true ? 'Send a record to a topic of' : 'Send a record from'

  return (
    <span ref={root} class="target-controls" data-target={name}>
      {sender !== undefined && process === 'running' ? (
        <QuickButton controls={controls} class="sends" label={`${sendLabel} ${name}`} action={send}>
          Send
        </QuickButton>
      ) : (
        verbs.includes(verb) && (
          <QuickButton
            controls={controls}
            class={verb === 'kill' ? 'kills' : 'starts'}
            label={`${VERBS[verb].label} ${name}`}
            action={() => actions.operate(machine, verb)}
          >
            <Icon name={verb === 'resume' ? 'play' : 'power'} />
          </QuickButton>
        )
      )}
      <button
        ref={more}
        type="button"
        aria-label={`More actions for ${name}`}
        aria-haspopup="dialog"
        title={`More actions for ${name}`}
        onClick={open}
      >
        <Icon name="more" />
      </button>
    </span>
  )
}

interface QuickButtonProps {
  readonly controls: PictureControls
  readonly class: string
  readonly label: string
  readonly action: () => Promise<unknown>
  readonly children: ComponentChildren
}

/** It uses `aria-disabled`, because a disabled button would lose the focus. */
function QuickButton({
  controls,
  class: name,
  label,
  action,
  children,
}: QuickButtonProps): JSX.Element {
  const { lock } = controls.actions
  const [pending, setPending] = useState<string | null>(null)
  const isDisabled = lock !== null || pending === label

  const press = async (): Promise<void> => {
    if (isDisabled) return

    setPending(label)
    await controls.run(action)
    setPending((current) => (current === label ? null : current))
  }

  return (
    <button
      type="button"
      class={name}
      aria-label={label}
      aria-disabled={isDisabled}
      title={lock ?? label}
      onClick={() => void press()}
    >
      {children}
    </button>
  )
}

/** Restores the focus when a consumer joins or leaves a group, which replaces its box. */
function useLastingFocus(target: string): RefObject<HTMLSpanElement | null> {
  const root = useRef<HTMLSpanElement>(null)

  useLayoutEffect(() => {
    const element = root.current

    return () => {
      const index = [...(element?.children ?? [])].findIndex(
        (each) => each === document.activeElement,
      )
      if (index >= 0) queueMicrotask(() => restoreFocus(target, index))
    }
  }, [target])

  return root
}

function restoreFocus(target: string, index: number): void {
  if (document.activeElement?.matches('body, dialog:not([open]) *') !== true) return

  const selector = `[data-target="${CSS.escape(target)}"] button`
  const button = [...document.querySelectorAll<HTMLElement>(selector)].at(index)
  const successor = button ?? document.querySelector('main')
  successor?.focus({ preventScroll: true })
}
