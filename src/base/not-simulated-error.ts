import { ConfigError } from './errors.ts'

/** The service or the scenario needs something that only a run in real time has. */
export class NotSimulatedError extends ConfigError {}
