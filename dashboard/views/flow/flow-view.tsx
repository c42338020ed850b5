import type { JSX } from 'preact'
import { ClusterView } from '../cluster/cluster-view.tsx'

/** The URL's `id` selects the subject: `topic:NAME`, `group:NAME`, `quorum`, or a topic's name. */
export function FlowView(): JSX.Element {
  return <ClusterView />
}
