import type { SubjectDetail } from '../../../model/responses.ts'
import { useDashboard } from '../../state/context.ts'
import { usePolling, withQuery, type Polled } from '../../state/requests.ts'

const REFRESH_MS = 1500

export interface SchemaDefinition {
  readonly schema: string
  readonly references?: readonly {
    readonly name: string
    readonly subject: string
    readonly version: number
  }[]
}

/** The names of all subjects. Fetches nothing if the cluster has no registry. */
export function useSubjects(): Polled<readonly string[]> {
  const hasRegistry = useDashboard().page.features?.registryUrl !== undefined
  return usePolling(hasRegistry ? 'api/subjects' : null, REFRESH_MS)
}

export function useSubject(subject: string): Polled<SubjectDetail> {
  return usePolling(withQuery('api/subject', { subject }), REFRESH_MS)
}

/** Fetches once, because the schema of an ID never changes. Without an ID, it fetches nothing. */
export function useSchema(subject: string, id: number | undefined): Polled<SchemaDefinition> {
  return usePolling(id === undefined ? null : withQuery('api/schema', { subject, id }), null)
}
