import { createContext, type ComponentChildren, type JSX } from 'preact'
import { useLayoutEffect, useMemo, useState } from 'preact/hooks'
import { isTaught } from '../../../../model/concepts.ts'
import type { MessageEndpoint } from '../../../../../failures/history/traffic.ts'
import { useDashboard } from '../../../state/context.ts'
import { useAction } from '../../../state/requests.ts'
import { MachineMenu } from './machine-menu.tsx'
import type { PictureActions } from './picture-actions.ts'

export interface PictureControls {
  readonly actions: PictureActions
  /** Shows the error of an action that fails. */
  readonly run: (action: () => Promise<unknown>) => Promise<void>
  readonly openMenu: (menu: OpenMenu) => void
}

interface OpenMenu {
  readonly endpoint: MessageEndpoint
  /** The position of the button that opened the menu. */
  readonly anchor: DOMRect
  /** Returns the focus to the machine, whose box may have been replaced meanwhile. */
  readonly onClosed: () => void
}

export const ControlsContext = createContext<PictureControls | null>(null)

interface ActionsProviderProps {
  readonly actions: PictureActions | undefined
  readonly children: ComponentChildren
}

/** The provider owns the menu, which therefore stays open when its machine moves or disappears. */
export function ActionsProvider({ actions, children }: ActionsProviderProps): JSX.Element {
  const { taught, playback } = useDashboard()
  const run = useAction()
  const [menu, setMenu] = useState<OpenMenu | null>(null)

  // Frames arrive far more often than a machine or a link changes.
  const offered = isTaught(taught, 'fault') ? actions : undefined
  const controls = useMemo(
    () => (offered === undefined ? null : { actions: offered, run, openMenu: setMenu }),
    [JSON.stringify(offered), playback?.runNumber],
  )

  useLayoutEffect(() => setMenu(null), [playback?.runNumber, controls === null])

  const dialog = useMemo(() => {
    if (menu === null || controls === null) return null

    const close = (): void => {
      setMenu((current) => (current === menu ? null : current))
      menu.onClosed()
    }
    const { endpoint, anchor } = menu
    return (
      <MachineMenu
        key={menu}
        actions={controls.actions}
        run={controls.run}
        endpoint={endpoint}
        anchor={anchor}
        onClose={close}
      />
    )
  }, [menu, controls])

  return (
    <ControlsContext.Provider value={controls}>
      {children}
      {dialog}
    </ControlsContext.Provider>
  )
}
