// Kills the application at the worst moment: when it has given up a record that has no output yet. A
// correct application has no such moment, so this fault costs it no time.
import type { FaultContext, InjectorOptions } from './fault-context.ts'
import { quote, type Item } from '../record-id.ts'

const MAX_STALLS = 5
const POLL_MS = 10
/** Limits the CPU time that a backlog takes. */
const SCANNED_PER_MS = 30
const SINK_POLL_MS = 100
/** A write that has been unacknowledged for this long is not merely waiting for replication. */
const STUCK_MS = 150
const STALL_MS = 1200

/**
 * Watches the application until `until` settles, and calls `onKilled` after each restart. Resolves
 * with null, or with the reason why there was no kill.
 */
export async function killIfAhead(
  { source, progress, clock, outputs, traffic, app }: InjectorOptions,
  context: FaultContext,
  {
    until,
    onKilled,
  }: { readonly until: Promise<unknown>; readonly onKilled: (records: number) => void },
): Promise<string | null> {
  const target = outputs.targets.find(({ isFinal }) => !isFinal)
  const state = { isOver: false, kills: 0, stalls: 0, seen: 0 }
  const end = (): boolean => (state.isOver = true)
  until.then(end, end)
  if (source === null || target === undefined) return 'the outputs cannot be matched with the input'
  const hasSink = outputs.targets.some(({ isSink }) => isSink)
  const hasTopic = outputs.targets.some(({ isSink }) => !isSink)
  let watched: readonly Item[] = []
  const findAhead = (): readonly Item[] => {
    progress.update()
    watched = [...watched, ...source.items.slice(state.seen)].filter(
      (item) => !progress.isSafe(item),
    )
    state.seen = source.items.length
    return watched.filter((item) => progress.isAhead(item))
  }
  const findStuck = async (afterMs = hasTopic ? STUCK_MS : 0): Promise<Item | undefined> => {
    const suspects = findAhead()
    if (suspects.length === 0) return undefined
    if (afterMs > 0) await clock.sleep(afterMs)
    // A sink is read after the commits, so that a row cannot be missed.
    await progress.refresh()
    progress.update()
    return suspects.find((item) => progress.isAhead(item))
  }
  const pause = (): Promise<void> => clock.sleep(Math.max(POLL_MS, watched.length / SCANNED_PER_MS))
  const maxKills = app.pacing.maxKillsIfAhead
  let victim: Item | undefined

  for (; !state.isOver && state.kills < maxKills; await pause()) {
    if (findAhead().length === 0) continue
    // Another kill would only delay the proof that the first one has lost its record.
    if (victim !== undefined && progress.isAhead(victim)) continue

    if (hasSink && hasTopic && (await findStuck(0)) === undefined) {
      await clock.sleep(SINK_POLL_MS)
      continue
    }
    // Produce requests are held, because the write would otherwise arrive before the kill.
    const stalls = hasTopic && (state.stalls += 1) <= MAX_STALLS
    const resume = stalls ? traffic.stall('Produce') : undefined
    let record = await findStuck()
    if (record === undefined && stalls) {
      await clock.until(STALL_MS, async () => (record = await findStuck()) !== undefined)
    }
    if (record !== undefined && !state.isOver) {
      const verb = record.partition < 0 ? 'accepted' : 'committed'
      const reason = `, because it has ${verb} record ${quote(target.inputId(record) ?? '')} before its output was stored`
      const whileDown = (): void => traffic.dropHeld()
      const killed = app.restart({ graceMs: 0, log: context.log, reason, whileDown })
      const records = findAhead().length
      // The new process must not find its writes stalled, and the old one's are dropped when it has ended.
      resume?.('new')
      if (await killed) {
        state.kills += 1
        victim = record
        watched = watched.filter((item) => !progress.isAhead(item))
        onKilled(records)
      }
    }
    resume?.('all')
    if (hasSink) await clock.sleep(SINK_POLL_MS)
  }
  return state.kills > 0 ? null : 'no record was committed or accepted before its output was stored'
}
