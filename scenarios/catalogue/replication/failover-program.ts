import type { FigureRow, RunReport } from '../../chaos/index.ts'
import type { ProgramScenario, ProgramJson } from '../lib/scenario.ts'
import scenario from './failover.scenario.ts'

export const failoverProgram: ProgramScenario = { default: scenario, toJson }

/** The names that the checks have in JSON output and in `verdict:` lines. */
const RELEASED_CHECK_NAMES: Readonly<Record<string, string>> = {
  'no acknowledged record was lost': 'nothing acked was lost',
  'no record was duplicated': 'nothing was written twice',
  'each killed leader truncated its log': 'each dead leader truncated its unreplicated tail',
  'the records of each key are in order': 'order per key held',
  'the group consumed every acknowledged record': 'the group consumed every acked record',
}

function toJson({ checks, figures }: RunReport): ProgramJson {
  const released = checks.map((each) => ({
    ...each,
    name: RELEASED_CHECK_NAMES[each.name] ?? each.name,
  }))
  if (figures === undefined) return { checks: released }
  return {
    checks: released,
    tally: {
      acked: figures['acknowledged'],
      readBack: figures['read back'],
      lost: figures['lost'],
      duplicated: figures['duplicated'],
      unknownOutcome: figures['outcome unknown'],
      consumedByGroup: figures['consumed by group'],
      redelivered: figures['redelivered'],
      repeatedSinkLines: figures['repeated sink lines'],
    },
    rounds: (figures['Failovers'] as readonly FigureRow[]).map((row, index) => ({
      title: ['plain broker', 'active controller'][index],
      killed: row['killed broker'],
      partition: row['partition'],
      newLeader: row['new leader'],
      unavailableMs: row['unavailable (ms)'],
      truncatedRecords: row['truncated records'],
      backInIsrMs: row['back in ISR (ms)'],
    })),
  }
}
