/** A browser does not report the size of a worker's heap, so assume 1 GiB. */
export const budget = { limitBytes: 512 * 1024 * 1024 }
