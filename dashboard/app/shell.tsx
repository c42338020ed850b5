import type { ComponentChildren, JSX } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import { isTaught } from '../model/concepts.ts'
import { Brand } from './components/brand.tsx'
import { Menu } from './components/menu.tsx'
import { Tabs } from './components/tabs.tsx'
import { ThemeToggle } from './components/theme-toggle.tsx'
import { Toasts, type Toast } from './components/toasts.tsx'
import { Drawer, DrawerButton, useDrawer } from './panels/drawer.tsx'
import { DashboardContext, type Dashboard } from './state/context.ts'
import { linkTo, openingView, useLocation } from './state/location.ts'
import { ActionsProvider } from './views/flow/actions/actions-provider.tsx'
import type { PictureActions } from './views/flow/actions/picture-actions.ts'
import { FLOW, VIEWS, type View } from './views/view-list.ts'

export interface ShellProps extends Omit<Dashboard, 'reportError' | 'reportSuccess'> {
  /** Shown in the header, and announced when it changes. */
  readonly status: ComponentChildren
  /** Controls in the header. */
  readonly tools?: ComponentChildren
  /** One row below the view. */
  readonly toolbar?: ComponentChildren
  /** A column beside the view, or on a phone a sheet below it. */
  readonly guide?: ComponentChildren
  /** Shown in a box that covers part of the guide or of the events, but not the view. */
  readonly inspector?: ComponentChildren
  /** The actions that the flow view offers. A replay has none. */
  readonly actions?: PictureActions
  /** Default: the dashboard's own. */
  readonly views?: readonly View[]
  /** Omits the header's controls, for a screen that has only one button. */
  readonly isBare?: boolean
}

/** The layout that live pages, replays and the playground share. */
export function Shell(props: ShellProps): JSX.Element {
  const { status, tools, toolbar, guide, inspector, actions, isBare = false, ...state } = props
  const { page, trace, taught } = state

  const [toast, setToast] = useState<Toast | null>(null)
  const reportError = (text: string | null): void =>
    setToast(text === null ? null : { text, isError: true })
  const reportSuccess = (text: string): void => setToast({ text, isError: false })

  const [isDrawerOpen, setIsDrawerOpen] = useDrawer()
  const hasDrawer = isTaught(taught, 'fault')

  const location = useLocation()
  const views = (props.views ?? VIEWS).filter(({ name, exists }) => exists(state, name))
  const wanted = location.view || (page.features?.hasMap === true ? 'map' : openingView(trace))
  const current = views.find(({ name }) => name === wanted) ?? views[0] ?? FLOW
  const linked = views.filter(
    (view) => view === current || view.concept === undefined || isTaught(taught, view.concept),
  )

  const main = useRef<HTMLElement>(null)
  useLayoutEffect(() => () => main.current?.scrollTo(0, 0), [current, location.id])

  return (
    <DashboardContext.Provider value={{ ...state, reportError, reportSuccess }}>
      <header class="top">
        {!isBare && (
          <button class="skip" onClick={() => main.current?.focus()}>
            Skip to the content
          </button>
        )}
        <Brand subtitle={trace === undefined ? page.title : undefined} />
        <div class="views">
          {!isBare && linked.length > 1 && <ViewLinks views={linked} current={current} />}
        </div>
        <span role="status">{status}</span>
        {tools}
        {hasDrawer && <DrawerButton isOpen={isDrawerOpen} onChange={setIsDrawerOpen} />}
        {!isBare && <ThemeToggle />}
        <Toasts toast={toast} onDismiss={() => setToast(null)} />
      </header>
      <ActionsProvider actions={actions}>
        <div class="columns">
          {hasDrawer && isDrawerOpen && <Drawer />}
          {guide !== undefined && <div class="guide">{guide}</div>}
          <main ref={main} class={current.isFitted === true ? 'fitted' : undefined} tabIndex={-1}>
            <current.Component key={state.playback?.runNumber} />
          </main>
          {toolbar !== undefined && <div class="toolbar">{toolbar}</div>}
          <div class="inspector-slot">{inspector}</div>
        </div>
      </ActionsProvider>
    </DashboardContext.Provider>
  )
}

interface ViewLinksProps {
  readonly views: readonly View[]
  readonly current: View
}

/** A wide screen shows the tabs, and a narrow one the menu. */
function ViewLinks({ views, current }: ViewLinksProps): JSX.Element {
  const tabs = views.map(({ name, title }) => ({
    title,
    href: linkTo(name),
    isCurrent: name === current.name,
  }))

  return (
    <>
      <Tabs label="Views" tabs={tabs} />
      <nav class="view-menu" aria-label="Views">
        <Menu label={current.title} class="quiet">
          {tabs.map(({ title, href, isCurrent }) => (
            <a key={href} href={href} aria-current={isCurrent && 'page'}>
              {title}
            </a>
          ))}
        </Menu>
      </nav>
    </>
  )
}
