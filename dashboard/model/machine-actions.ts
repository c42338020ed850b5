/** `start` also resumes a paused process. */
export const MACHINE_ACTIONS = [
  'kill',
  'stop',
  'pause',
  'start',
  'power-cut',
  'wipe',
  'lose-responses',
] as const
export type MachineAction = (typeof MACHINE_ACTIONS)[number]

/** Besides these, a cut's `from` can name one machine. */
export const CUT_PEERS = ['all', 'brokers', 'controllers', 'clients'] as const
