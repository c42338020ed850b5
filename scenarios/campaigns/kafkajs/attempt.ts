export async function attempt(action: () => Promise<void>): Promise<boolean> {
  try {
    await action()
    return true
  } catch {
    return false
  }
}

export function nameOf(error: unknown): string {
  if (!(error instanceof Error)) return 'UNKNOWN'
  const { type } = error as Error & { readonly type?: string }
  return type ?? error.name
}
