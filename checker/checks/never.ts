/** Later than every entry of a history: the end of what never ended. */
export const NEVER = Number.MAX_SAFE_INTEGER
