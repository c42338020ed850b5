// The parts of a service that a search has not reached, as entries of "Not tested".
import { formatMs } from '../../format-ms.ts'
import { quote } from '../../record-id.ts'
import { comparisonsOf } from '../../scenario-fields.ts'
import { formatSite } from '../run/effect-log.ts'
import { TIMER_TIMEOUTS } from '../run/simulated-run.ts'
import type { Subject } from '../subject.ts'
import type { LearnedRun } from './lesson.ts'
import type { Trial } from './session.ts'

const SHOWN_WRITES = 3
const INSERT = /^(insert|replace)\b/i

/** `listing` is the run without faults. */
export function listUnreached(
  { scenario, command }: Subject,
  { fullSample, fixedInputs, unfiredTimers }: LearnedRun,
  { runPlan: { records }, missedWrites, points }: Trial,
): readonly string[] {
  const texts: string[] = []

  if (fixedInputs !== null && records < fixedInputs) {
    texts.push(
      `faults during the last ${fixedInputs - records} of the ${fixedInputs} inputs; raise --sample, or put {id} in every record of a list`,
    )
  } else if (records < fullSample) {
    texts.push(`the routes that only later inputs take; --sample ${fullSample} includes them`)
  }

  if (missedWrites.length > 0) {
    const shown = missedWrites.slice(0, SHOWN_WRITES).map(({ summary }) => summary)
    texts.push(
      `writes that only the baseline had, such as ${shown.join(' and ')}; a larger --sample may reach them`,
    )
  }

  const insert = points.find(({ kind, summary }) => kind === 'statement' && INSERT.test(summary))
  if (insert !== undefined && !comparisonsOf(scenario).some((each) => 'sink' in each))
    texts.push(`the rows of ${quote(insert.summary)}, because no --sink-sql lists them`)

  return [...texts, ...describeUnfired(unfiredTimers, command.cwd)]
}

function describeUnfired(
  timers: LearnedRun['unfiredTimers'],
  directory: string,
): readonly string[] {
  const texts = timers.map(({ delayMs, site, library = 'a library' }) => {
    const owner = site === null ? library : formatSite(site, directory)
    const timeout = `${Math.ceil(delayMs / TIMER_TIMEOUTS / 1000)}s`
    return `the timer of ${owner}, which is due after ${formatMs(delayMs)} and has not fired; --timeout ${timeout} waits for it`
  })

  return [...new Set(texts)]
}
