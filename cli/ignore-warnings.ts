/** kafkajs 2.2.4 schedules a timer with a negative delay, which Node would warn about in every run. */
export const KAFKAJS_WARNING = 'TimeoutNegativeWarning'

/** Stops Node from printing the process warnings with these names. */
export function ignoreWarnings(...names: readonly string[]): void {
  const printers = process.listeners('warning')
  process.removeAllListeners('warning').on('warning', (warning) => {
    if (!names.includes(warning.name)) for (const print of printers) print(warning)
  })
}
