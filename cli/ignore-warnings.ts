/** kafkajs 2.2.4 schedules a timer with a negative delay, which Node would warn about in every run. */
export const KAFKAJS_WARNING = 'TimeoutNegativeWarning'
/** This warning's advice is for code that calls `startCluster`. In a command, CPU load is the cause. */
export const BLOCKED_WARNING = 'KAFKETTE_BLOCKED'

/** Stops Node from printing the process warnings with these names or codes. */
export function ignoreWarnings(...names: readonly string[]): void {
  const printers = process.listeners('warning')
  process.removeAllListeners('warning').on('warning', (warning) => {
    const code = 'code' in warning ? warning.code : undefined
    if (!names.some((name) => name === warning.name || name === code))
      for (const print of printers) print(warning)
  })
}
