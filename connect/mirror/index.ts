// MirrorMaker 2 as a server, and the view of a flow that a cluster link needs.
export { clientSettings, type FlowSide } from './client-settings.ts'
export { FlowInspector, type SourceRange } from './flow-inspector.ts'
export { policyOf } from './flow.ts'
export { connectorConfig } from './maker/flow-configs.ts'
export {
  flowName,
  startMirrorMaker,
  type MirrorFlow,
  type MirrorMaker,
} from './maker/mirror-maker.ts'
export type { MirrorPorts } from './session.ts'
export { IDENTITY_POLICY, sourceSettings } from './settings.ts'
