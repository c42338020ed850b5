/** Returns whether the action succeeded. kafkajs logs its own errors. */
export async function attempt(action: () => Promise<void>): Promise<boolean> {
  try {
    await action()
    return true
  } catch {
    return false
  }
}

/** Returns Kafka's error name, or else the name of the error class. */
export function nameOf(error: unknown): string {
  if (!(error instanceof Error)) return 'UNKNOWN'
  const { type } = error as Error & { readonly type?: string }
  return type ?? error.name
}
