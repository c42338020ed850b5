// Fails early if `npm run` fell back to a system Node that is too old for this repository. This
// file is JavaScript because those versions cannot run TypeScript.
const [major = 0, minor = 0] = process.versions.node.split('.').map(Number)
if (major < 22 || (major === 22 && minor < 18)) {
  process.stderr.write(
    `Kafkette requires Node 22.18 or newer, but this is Node ${process.versions.node}. ` +
      'Run "npm ci" without --ignore-scripts or --omit=dev to install Node 24 in the repository.\n',
  )
  process.exit(1)
}
