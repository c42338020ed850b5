/** In the error of a Connect task that a plan makes fail, which is no fault of the worker. */
export const PLANNED_FAILURE = 'a planned misfortune'
