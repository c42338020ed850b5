/** The state that the user requested (KIP-875). A stopped connector has no tasks. */
export type TargetState = 'STARTED' | 'PAUSED' | 'STOPPED'

/** The state of a connector or task in the REST API (Java's AbstractStatus.State). */
export type RunState = 'UNASSIGNED' | 'RUNNING' | 'PAUSED' | 'FAILED' | 'RESTARTING' | 'STOPPED'
