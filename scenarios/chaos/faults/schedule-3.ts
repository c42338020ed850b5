// Schedule 3. A `Rerun` line selects faults by their position, so any change needs a new version.
import type { Codec, RecoveryFault, Scenario, ScheduledFault } from '../scenario.ts'
import type { FaultKind } from './fault-kinds.ts'
import { shuffle } from './random-faults.ts'
import {
  appBlocks,
  brokerSteps,
  dependencyBlocks,
  errorBlocks,
  FETCHES,
  type Block,
  type ScheduleEntry,
  type ScenarioShape,
  type OverlappingEntries,
} from './schedule-2.ts'

/** Longer than the usual intervals at which a service flushes a buffer. */
const UPTIME = '20s'
const INTERRUPTED_RECORDS = 900

/** What the user has said about the environment and the faults. */
export interface Declarations {
  readonly hasTransactions: boolean
  readonly codecs: readonly Codec[] | undefined
  readonly named: ReadonlySet<string>
  /** A skipped kind does not occur as a part of another fault either. */
  readonly skipped: ReadonlySet<string>
}

/** The parts take about equally long. The backlog comes late, because it slows every later reading. */
export function thirdSchedule(
  shape: ScenarioShape,
  scenario: Scenario,
  declared: Declarations,
): readonly OverlappingEntries[] {
  const { input, isCommand, random, atWork } = shape
  const hasInput = input !== null
  const kill = { fault: 'kill', target: 'app' } as const
  const recover = (cause: RecoveryFault['cause'], effect: RecoveryFault['effect']): Block => {
    const isPossible = {
      'leader-move': hasInput,
      'coordinator-move': hasInput,
      restart: isCommand && !declared.skipped.has('app-kill'),
      rebalance: hasInput && !declared.skipped.has('rebalance'),
      retention: hasInput && !declared.skipped.has('retention'),
    }[cause]
    const lenient = !declared.named.has('interrupted-recovery')
    const isAllowed = isPossible && !declared.skipped.has(effect)
    return [
      [
        [
          'interrupted-recovery',
          isAllowed && { fault: 'interrupted-recovery', cause, effect, lenient },
        ],
      ],
    ]
  }

  const parts: readonly (readonly OverlappingEntries[])[] = [
    [
      [['idle-reset', { fault: 'idle-reset' }]],
      ...shuffle(random, brokerSteps(shape)),
      [['reauthentication', { fault: 'reauthentication' }]],
      [['app-kill', isCommand && { ...kill, ...atWork('after'), uptime: UPTIME }]],
      ...recover('restart', 'lost-response'),
    ],
    shuffle(random, [
      ...errorBlocks(shape),
      ...dependencyBlocks(shape, scenario),
      [[['retriable-error', shape.writes && { fault: 'rejected-write' }]]] satisfies Block,
      recover('leader-move', 'move'),
      recover('restart', 'error'),
      recover('retention', 'move'),
    ]).flat(),
    [
      [
        [
          'app-kill',
          isCommand && hasInput && { ...kill, after: FETCHES, for: '300ms', atStart: true },
        ],
      ],
      ...shuffle(random, [
        ...appBlocks(shape, scenario),
        recover('coordinator-move', 'delay'),
        recover('restart', 'delay'),
      ]).flat(),
    ],
    hasInput ? inputEntries(shape, declared).map((entry) => [entry]) : [],
    [
      [['idle-drop', { fault: 'idle-drop', lenient: !declared.named.has('idle-drop') }]],
      ...recover('rebalance', 'move'),
    ],
  ]

  return [
    [['app-kill', isCommand && { fault: 'kill-if-ahead' }]],
    ...parts.flatMap((steps, index) => steps.map((step) => inPart(step, index + 1))),
  ]
}

function inputEntries(
  { isCommand, random }: ScenarioShape,
  { hasTransactions, codecs, named, skipped }: Declarations,
): readonly ScheduleEntry[] {
  const allows = (kind: FaultKind): boolean => isCommand && !skipped.has(kind)
  const backlog = (interrupt: 'kill' | 'rebalance'): ScheduledFault => ({
    fault: 'backlog',
    records: INTERRUPTED_RECORDS,
    interrupt,
  })

  return [
    [
      'compressed-input',
      { fault: 'compressed-input', codecs, ...(allows('app-stop') && { interrupt: 'stop' }) },
    ],
    ...shuffle<ScheduleEntry>(random, [
      [
        'committed-input',
        {
          fault: 'transactional-input',
          lenient: !hasTransactions && !named.has('committed-input'),
        },
      ],
      ['compaction', { fault: 'compaction', lenient: !named.has('compaction') }],
      ['retention', { fault: 'retention' }],
      ['retention', allows('app-stop') && { fault: 'retention', restart: true }],
      ['new-partition', { fault: 'new-partition' }],
    ]),
    ['backlog', { fault: 'backlog' }],
    ['backlog', !skipped.has('rebalance') && backlog('rebalance')],
    ['backlog', allows('app-kill') && backlog('kill')],
    // Several clients do not filter aborted records, which must not hide their other bugs.
    [
      'aborted-input',
      {
        fault: 'transactional-input',
        aborts: true,
        lenient: !hasTransactions && !named.has('aborted-input'),
        ...(hasTransactions && { interleaved: true }),
      },
    ],
  ]
}

function inPart(step: OverlappingEntries, part: number): OverlappingEntries {
  return step.map(([kind, fault]) => [kind, fault && { ...fault, part }])
}
