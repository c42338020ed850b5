import type { SandboxAction } from '../../../teaching/model/sandbox.ts'

/** Each action follows the previous one after at least this much simulated time. */
export type TimedActions = readonly (readonly [afterMs: number, action: SandboxAction])[]

/** A challenge is solved within this time of its solution's last action. */
export const VERDICT_LIMIT_MS = 120_000

export const set = (target: string, name: string, value: string): SandboxAction => ({
  kind: 'set',
  target,
  name,
  value,
})

export const setTopic = (name: string, value: string): SandboxAction => ({
  kind: 'set-topic',
  target: 'orders',
  name,
  value,
})

/** A kill that comes just before a commit skips nothing, so the solution has several. */
export const RESTART_CONSUMER: TimedActions = [
  [10_000, { kind: 'kill', target: 'consumer-1' }],
  [0, { kind: 'start', target: 'consumer-1' }],
]

/** These work with any seed, and also if every action comes a few seconds late. */
export const SOLUTIONS = {
  'lose-a-record': [
    [0, set('producer-1', 'acks', '1')],
    [2000, { kind: 'cut', target: 'b1', from: 'brokers' }],
    [2000, { kind: 'kill', target: 'b1' }],
  ],
  'write-a-duplicate': [
    [0, set('producer-1', 'enable.idempotence', 'false')],
    [2000, { kind: 'lose-responses', target: 'b1' }],
    [2000, { kind: 'lose-responses', target: 'b1' }],
  ],
  'skip-a-record': [
    [0, set('consumer-1', 'commit', 'before')],
    ...RESTART_CONSUMER,
    ...RESTART_CONSUMER,
  ],
  'defeat-acks-all': [
    [0, setTopic('unclean.leader.election.enable', 'true')],
    [2000, { kind: 'kill', target: 'b3' }],
    [6000, { kind: 'kill', target: 'b1' }],
    [0, { kind: 'kill', target: 'b2' }],
    [0, { kind: 'start', target: 'b3' }],
  ],
  'survive-the-faults': [
    [0, set('producer-1', 'acks', 'all')],
    [0, set('producer-1', 'enable.idempotence', 'true')],
    [0, setTopic('min.insync.replicas', '2')],
    [0, setTopic('unclean.leader.election.enable', 'false')],
    [0, { kind: 'run-test' }],
  ],
} as const satisfies Readonly<Record<string, TimedActions>>
