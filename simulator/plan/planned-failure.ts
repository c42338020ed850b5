/** Marks the error of a Connect task that the plan fails on purpose. */
export const PLANNED_FAILURE = 'a planned misfortune'
