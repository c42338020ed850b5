// This module has to load on the Node versions that it rejects, so it imports nothing.

/** Keep in step with `engines` in package.json. */
const MIN_MAJOR = 22
const MIN_MINOR = 18

/** Returns a one-line explanation if the running Node is too old, or null if it is supported. */
export function describeUnsupportedNode(): string | null {
  const version = process.versions.node
  const [major = 0, minor = 0] = version.split('.').map(Number)
  if (major > MIN_MAJOR || (major === MIN_MAJOR && minor >= MIN_MINOR)) return null
  return `Kafkette requires Node ${MIN_MAJOR}.${MIN_MINOR} or newer, but this is Node ${version}.`
}

export function assertSupportedNode(): void {
  const message = describeUnsupportedNode()
  if (message === null) return
  const error = new Error(message)
  // A stack trace through the module loader would only hide the message.
  error.stack = `Error: ${message}`
  throw error
}
