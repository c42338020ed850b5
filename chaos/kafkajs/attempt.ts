/** Whether it went well; kafkajs has said in its log why not. */
export async function attempt(action: () => Promise<void>): Promise<boolean> {
  try {
    await action()
    return true
  } catch {
    return false
  }
}

/** Kafka's name of an error, or that of the class. */
export function nameOf(error: unknown): string {
  if (!(error instanceof Error)) return 'UNKNOWN'
  const { type } = error as Error & { readonly type?: string }
  return type ?? error.name
}
