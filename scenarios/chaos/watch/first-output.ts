// An application that writes nothing, or nothing that matches, has a mistake in its setup.
import { ConfigError, KafketteError } from '../../../src/base/errors.ts'
import { withOutput, type Application } from '../app/application.ts'
import { formatMs } from '../format-ms.ts'
import type { History } from '../history/history.ts'
import { quote, type Item } from '../record-id.ts'
import { textOf } from '../../../failures/history/records/record-text.ts'
import type { RunClock } from '../run-clock.ts'
import { compareContents } from '../verdict/compare-contents.ts'
import type { Rules } from '../verdict/rules.ts'
import type { OutputTarget } from '../verdict/target.ts'
import type { Outputs } from './outputs.ts'
import type { OutputReader } from './reader.ts'

const POLL_MS = 100
/** How long an output may have only records that match no input. */
const UNMATCHED_MS = 2000

export interface FirstOutputOptions {
  readonly clock: RunClock
  readonly history: History
  readonly rules: Rules
  readonly app: Application
  readonly reader: OutputReader
  readonly outputs: Outputs
  readonly timeoutMs: number
}

/** Waits until every target has an output of an input. `hint` ends the message if one has none. */
export async function awaitFirstOutput(options: FirstOutputOptions, hint: string): Promise<void> {
  const { clock, history, rules, app, reader, outputs, timeoutMs } = options
  const endMs = clock.nowMs() + timeoutMs
  let unmatchedSinceMs = Infinity

  for (; ; await clock.sleep(Math.max(POLL_MS, app.pacing.pollMs))) {
    // The runner may be paused during a reading, which then says nothing about that time.
    const readMs = clock.nowMs()
    await reader.read()
    const empty = compareContents(history, rules).find(
      ({ target, inputs, delivered, lost }) =>
        !target.isFinal && (inputs === 0 || (delivered.length === 0 && lost.length > 0)),
    )
    if (empty === undefined) return

    const { target, unexpected } = empty
    if (unexpected.length > 0) unmatchedSinceMs = Math.min(unmatchedSinceMs, clock.nowMs())
    if (unexpected.length > 0 && readMs - unmatchedSinceMs > UNMATCHED_MS)
      throw mismatchError(target, unexpected)
    if (readMs < endMs) continue

    const problem = outputs.explainEmpty(target)
    const text = `the application wrote no committed record to ${target.name} within ${formatMs(timeoutMs)}`
    throw new KafketteError(
      'APPLICATION',
      withOutput(app, `${text}${problem === null ? '' : ` (${problem})`}${hint}`),
    )
  }
}

export function mismatchError(target: OutputTarget, [sample]: readonly Item[]): ConfigError {
  const text = textOf(sample?.keyBytes ?? null)
  const key = text === null ? 'no key' : `the ${target.isSink ? 'ID' : 'key'} ${quote(text)}`
  return new ConfigError(
    `no record in ${target.name} matches an input record by ${target.describeOutputId()}; ` +
      `the first has ${key} and the value ${quote(textOf(sample?.bytes ?? null) ?? 'null')}. ` +
      'Match records by the key, header or JSON field that the application preserves',
  )
}
