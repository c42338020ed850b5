import type { MongoValues } from './mongodb-settings.ts'

export interface SnapshotPolicy {
  readonly snapshots: 'never' | 'once' | 'at each start'
  /** Whether the task starts over if the stored offset is no longer in the oplog. */
  readonly discardsLostOffset: boolean
  readonly streams: boolean
}

export function policyOf(values: MongoValues): SnapshotPolicy {
  const mode = values['snapshot.mode']
  if (mode === 'configuration_based') {
    const takesSnapshots = values['snapshot.mode.configuration.based.snapshot.data']
    return {
      snapshots: takesSnapshots ? 'at each start' : 'never',
      discardsLostOffset: values['snapshot.mode.configuration.based.snapshot.on.data.error'],
      streams: values['snapshot.mode.configuration.based.start.stream'],
    }
  }
  return {
    snapshots: mode === 'always' ? 'at each start' : mode === 'no_data' ? 'never' : 'once',
    discardsLostOffset: mode === 'when_needed',
    streams: mode !== 'initial_only',
  }
}
