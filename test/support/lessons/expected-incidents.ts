import type { IncidentState } from '../../../dashboard/model/incident.ts'
import { DEFAULTS } from './expected-answers.ts'

const RISKS = ['lost risk-1@3 risk-2@4']
const CRASHES = ['skipped pay-2@1', 'repeated pay-2@1']

/** The incidents of each lesson, by the one setting that was changed. All other runs have none. */
export const EXPECTED_INCIDENTS: Readonly<Record<string, Readonly<Record<string, string[]>>>> = {
  acks: { [DEFAULTS]: ['lost big-0@-1'] },
  failover: { [DEFAULTS]: RISKS, 'hasty-shop.acks=0': RISKS },
  'unclean-election': { [DEFAULTS]: ['lost bob@2 bob@3'] },
  idempotence: {
    [DEFAULTS]: ['duplicated pay-1@1'],
    'safe-till.enable.idempotence=false': ['duplicated pay-1@1', 'duplicated pay-2@3'],
  },
  // The killed worker's tasks, 1 and 3, repeat their records. The last ones arrive in round 2.
  connect: {
    [DEFAULTS]: ['duplicated 1@3 1@4', 'duplicated 3@3 3@4', 'duplicated 1@5', 'duplicated 3@5'],
    'connector.tasks.max=2': ['duplicated 1@3 1@4', 'duplicated 1@5'],
  },
  delivery: { [DEFAULTS]: CRASHES, 'receipt reader.isolation.level=read_uncommitted': CRASHES },
}

export function describeIncident({ kind, records }: IncidentState): string {
  return [kind, ...records.map(({ key, offset }) => `${key}@${offset}`)].join(' ')
}
