import type { ProcessState } from '../../../../model/frame.ts'
import type { Verb } from './picture-actions.ts'

interface VerbDescription {
  readonly label: string
  readonly effect: string
  /** The process states in which the action is available. Default: all. */
  readonly states?: readonly ProcessState[]
}

const UP: readonly ProcessState[] = ['running', 'paused']

export const VERBS: Readonly<Record<Verb, VerbDescription>> = {
  kill: { label: 'Kill', effect: 'Crashes the process', states: UP },
  start: { label: 'Start', effect: 'Starts the process again', states: ['killed', 'stopped'] },
  pause: { label: 'Pause', effect: 'Freezes the process', states: ['running'] },
  resume: { label: 'Resume', effect: 'Unfreezes the process', states: ['paused'] },
  stop: { label: 'Stop', effect: 'Shuts down cleanly', states: ['running'] },
  restart: { label: 'Restart', effect: 'Stops, then starts', states: UP },
  'power-cut': { label: 'Cut power', effect: 'Loses unflushed writes', states: UP },
  wipe: { label: 'Wipe disk', effect: 'Kills it and erases its logs' },
  'lose-responses': {
    label: 'Lose responses',
    effect: 'On open client connections',
    states: ['running'],
  },
  remove: { label: 'Remove', effect: 'Closes it permanently' },
}

export function powerVerb(process: ProcessState): Verb {
  if (process === 'running') return 'kill'
  return process === 'paused' ? 'resume' : 'start'
}
