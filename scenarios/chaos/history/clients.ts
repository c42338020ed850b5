// What the requests show about the application's client libraries.
import type { ClientSoftware } from '../report.ts'
import type { EvidenceEntry } from './evidence.ts'
import type { UnsupportedEntry } from '../../../failures/history/journal/index.ts'

export function listClients(events: readonly EvidenceEntry[]): readonly ClientSoftware[] {
  return distinctClients(
    events.flatMap((entry) => (entry.kind === 'client' && entry.software) || []),
  )
}

export function distinctClients(clients: readonly ClientSoftware[]): readonly ClientSoftware[] {
  return [...new Map(clients.map((client) => [describeClient(client), client])).values()]
}

export function describeClient({ name, version }: ClientSoftware): string {
  return `${name} ${version}`
}

export function describeUnsupported({ reason }: UnsupportedEntry): string {
  return `broker rejected a request of the application: ${reason}. Upgrade the client, or configure it for the broker's Kafka version`
}

/** For a report whose evidence points at the library. */
export function blameLibrary(events: readonly EvidenceEntry[]): string {
  const names = listClients(events).map(describeClient).join(', ')
  return `The evidence points at the client library${names === '' ? '' : ` (${names})`} or its framework rather than at your code; check its known issues and later releases.`
}
