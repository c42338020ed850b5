/** Marks the error of a Connect task that the plan fails on purpose. Saved histories contain it. */
export const PLANNED_FAILURE = 'a planned misfortune'
