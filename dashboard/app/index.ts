// The views, components and state that the playground reuses.
export { Badge, StateBadge, type Tone } from './components/badge.tsx'
export { CopyButton } from './components/copy-button.tsx'
export { Dialog } from './components/dialog.tsx'
export { EmptyState } from './components/empty-state.tsx'
export { Form, SelectField, TextField, type FormValues } from './components/fields.tsx'
export { IconButton } from './components/icon-button.tsx'
export { Icon } from './components/icon.tsx'
export { Menu } from './components/menu.tsx'
export { Problem } from './components/problem.tsx'
export { formatCount, formatNumber, messageOf } from './format.ts'
export { MessageInspector } from './messages/message-inspector.tsx'
export { OutcomePanel } from './replay/outcome-panel.tsx'
export { ReplayApp } from './replay/replay-app.tsx'
export { SpeedSelect } from './replay/speed-select.tsx'
export { Shell, type ShellProps } from './shell.tsx'
export { mount, readPageData, showDashboard } from './start-page.tsx'
export { useDashboard } from './state/context.ts'
export { linkTo, parseFragment, useLocation } from './state/location.ts'
export type { PictureTarget } from './state/picture-target.ts'
export { request, useAction, usePolling } from './state/requests.ts'
export { withStorage } from './state/storage.ts'
export { unpack } from './unpack.ts'
export { ControlsContext } from './views/flow/actions/actions-provider.tsx'
export {
  clientMachine,
  nodeMachine,
  titleOf,
  type Machine,
  type Peers,
  type PictureActions,
  type Setting,
  type Verb,
} from './views/flow/actions/picture-actions.ts'
export { SettingRows } from './views/flow/actions/setting-rows.tsx'
export { TargetControls } from './views/flow/actions/target-controls.tsx'
export { hasExhibit, VIEWS, type View } from './views/view-list.ts'
