// This module has to load on the Node versions that it rejects, so it imports nothing.

/** Keep in step with `engines` in package.json. */
const MIN_MAJOR = 22
const MIN_MINOR = 18
/** Node 23 got zstd in this release. */
const MIN_MINOR_OF_23 = 8

/** Returns a one-line explanation if the running Node is too old, or null if it is supported. */
export function describeUnsupportedNode(version: string = process.versions.node): string | null {
  const [major = 0, minor = 0] = version.split('.').map(Number)
  const [minMajor, minMinor] = major === 23 ? [23, MIN_MINOR_OF_23] : [MIN_MAJOR, MIN_MINOR]
  if (major > minMajor || (major === minMajor && minor >= minMinor)) return null
  return `Kafkette requires Node ${minMajor}.${minMinor} or newer, but this is Node ${version}.`
}

export function assertSupportedNode(): void {
  const message = describeUnsupportedNode()
  if (message === null) return
  const error = new Error(message)
  // A stack trace through the module loader would only hide the message.
  error.stack = `Error: ${message}`
  throw error
}
