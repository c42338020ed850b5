// Runs of processes that are suspended outside their own runs, so that only one uses the machine.
import type { LaunchedProcess } from '../../fixture/launch/process/launched-process.ts'
import { compareSides } from './compared-figure.ts'
import type { Measurement } from './measurement.ts'
import type { PairedRuns } from './pairs.ts'
import { cpuMs, peakResidentMib } from './process-figures.ts'

export interface SuspendedSide {
  readonly name: string
  readonly process: LaunchedProcess
}

export interface TimedRun {
  /** Records per second. */
  readonly rate: number
  /** The CPU time of the whole process per record. */
  readonly cpuMicros: number
}

/** Resumes the process until `untilDone` resolves, by when it has processed `records`. */
export async function timeRun(
  process: LaunchedProcess,
  records: number,
  untilDone: () => Promise<void>,
): Promise<TimedRun> {
  const from = { ms: performance.now(), cpuMs: cpuMs(process.pid) }
  process.kill('SIGCONT')
  await untilDone()
  const rate = (records / (performance.now() - from.ms)) * 1000
  const cpuMicros = ((cpuMs(process.pid) - from.cpuMs) / records) * 1000
  process.kill('SIGSTOP')
  return { rate, cpuMicros }
}

/** The figures `ID.rate`, `ID.cpu` and `ID.memory`. The processes must still exist. */
export function measurementsOfRuns(
  id: string,
  name: string,
  sides: readonly SuspendedSide[],
  { runs, isPlateau }: PairedRuns<TimedRun>,
): readonly Measurement[] {
  return [
    compareSides(
      { id: `${id}.rate`, name, unit: 'records/s', better: 'higher', isPlateau },
      sides,
      runs,
      ({ rate }) => rate,
    ),
    compareSides(
      { id: `${id}.cpu`, name: `${name}, CPU time per record`, unit: 'µs', better: 'lower' },
      sides,
      runs,
      ({ cpuMicros }) => cpuMicros,
    ),
    compareSides(
      { id: `${id}.memory`, name: `${name}, peak memory`, unit: 'MiB', better: 'lower' },
      sides,
      sides.map(({ process }) => [peakResidentMib(process.pid)]),
    ),
  ]
}
