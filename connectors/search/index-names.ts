const MAX_NAME_BYTES = 255

/** The conversion of both Java connectors. `leading` matches the character that is dropped. */
export function topicToIndex(topic: string, leading: RegExp): string {
  const name = topic.toLowerCase().slice(0, MAX_NAME_BYTES).replace(leading, '')
  return name === '.' || name === '..' ? 'dot'.repeat(name.length) : name
}

/**
 * Returns null for a valid name. In a URL, the server would interpret some invalid names as
 * wildcards, lists, date math or API endpoints, so they must never be sent.
 */
export function indexNameProblem(name: string): string | null {
  if (/^\.{0,2}$/.test(name)) return 'it is empty, "." or ".."'
  if (/^[-_+]/.test(name)) return 'it starts with "-", "_" or "+"'
  if (/[\\/*?"<>| ,#:\p{Cc}\p{Cs}]/u.test(name)) {
    return 'it contains a space, a control character or one of \\/*?"<>|,#:'
  }
  return Buffer.byteLength(name) > MAX_NAME_BYTES ? `it exceeds ${MAX_NAME_BYTES} bytes` : null
}
