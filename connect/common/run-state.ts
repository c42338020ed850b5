/** What users want of a connector (KIP-875). Stopped: it has no tasks either. */
export type TargetState = 'STARTED' | 'PAUSED' | 'STOPPED'

/** What a connector or task is doing, as the REST API says it (Java's AbstractStatus.State). */
export type RunState = 'UNASSIGNED' | 'RUNNING' | 'PAUSED' | 'FAILED' | 'RESTARTING' | 'STOPPED'
