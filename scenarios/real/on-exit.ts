const INTERRUPTED = 130
const TERMINATED = 143

/**
 * Runs `clear` on `process.exit`, SIGINT or SIGTERM, because paused child processes would otherwise
 * outlive this one. Returns a function that removes the handlers.
 */
export function onExit(clear: () => void): () => void {
  const interrupt = (): void => process.exit(INTERRUPTED)
  const terminate = (): void => process.exit(TERMINATED)
  process.on('exit', clear)
  process.on('SIGINT', interrupt)
  process.on('SIGTERM', terminate)
  return () => {
    process.off('exit', clear)
    process.off('SIGINT', interrupt)
    process.off('SIGTERM', terminate)
  }
}
