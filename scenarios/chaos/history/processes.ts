import type { EvidenceEntry, Shutdown } from './evidence.ts'
import { eventsOf, type History } from './history.ts'

/**
 * The events after every process that was running at `event` has ended. From then on, the application
 * has nothing that it held only in memory.
 */
export function eventsAfterExit(
  { events }: History,
  event: EvidenceEntry,
): readonly EvidenceEntry[] {
  const start = events.indexOf(event)
  const running = new Set<string>()

  for (const [index, entry] of events.entries()) {
    if (entry.kind === 'process' && entry.change === 'exited') running.delete(entry.name)
    if (entry.kind === 'process' && entry.change === 'started' && index < start) {
      running.add(entry.name)
    }
    if (index >= start && running.size === 0) return events.slice(index + 1)
  }

  return []
}

export function listShutdowns(history: History): readonly Shutdown[] {
  return eventsOf(history, 'process').flatMap(({ name, change, atMs }, index, all) => {
    if (change !== 'stopping' && change !== 'killed') return []

    const exit = all.slice(index).find((each) => each.name === name && each.change === 'exited')
    return { isGraceful: change === 'stopping', fromMs: atMs, toMs: exit?.atMs ?? Infinity }
  })
}

/** When the oldest running process first had records; Infinity if it has had none. */
export function findWorkingSinceMs(history: History): number {
  const latest = new Map(eventsOf(history, 'process').map((entry) => [entry.name, entry]))
  const running = [...latest.values()].filter(({ change }) => change === 'started')
  const startedMs = Math.min(...running.map(({ atMs }) => atMs))

  const work = history.events.find(
    ({ kind, atMs }) => atMs >= startedMs && (kind === 'fetch' || kind === 'produce'),
  )
  return work?.atMs ?? Infinity
}

/**
 * The longest time for which one process ran after it had input. An output that waits in memory for
 * longer than that cannot have appeared.
 */
export function findLongestDelayMs(history: History): number | undefined {
  const changes = eventsOf(history, 'process')
  const inputsMs = [
    ...eventsOf(history, 'fetch').map(({ atMs }) => atMs),
    ...history.contents.acceptedMs.values(),
  ]

  const delays = changes.flatMap(({ name, change, atMs }, index) => {
    const inputMs = change === 'started' ? inputsMs.find((each) => each >= atMs) : undefined
    if (inputMs === undefined) return []

    const end = changes.slice(index + 1).find((each) => each.name === name)
    return Math.max(0, (end ?? history.events.at(-1) ?? { atMs }).atMs - inputMs)
  })
  return delays.length === 0 ? undefined : Math.floor(Math.max(...delays))
}
