import type { MemberView, NodeStatus } from '../../broker/index.ts'
import type { LogTail, NodeState } from '../model/frame.ts'

export interface NodeSample extends Pick<NodeState, 'id' | 'name' | 'process' | 'address'> {
  /** Null if the node could not report. The frame then shows its last report. */
  readonly status: NodeStatus | null
}

/** The parts of a frame that differ between a plan's run and other clusters. */
export interface FrameStyle {
  tail(tail: LogTail): LogTail
  /** The `id` of the member's item in `Frame.clients`. */
  client(member: MemberView): string
}
