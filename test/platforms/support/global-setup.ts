import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { workspace, WORKSPACE_VARIABLE } from '../../package/support/workspace.ts'

/**
 * Creates an empty workspace, unless the caller has named one. The tests of a clone need no tarball,
 * so each of the other files calls `installIntoWorkspace` itself.
 */
export default function setup() {
  if (process.env[WORKSPACE_VARIABLE] !== undefined) return undefined

  process.env[WORKSPACE_VARIABLE] = mkdtempSync(join(tmpdir(), 'kafkette-platforms-'))
  return () => rmSync(workspace(), { recursive: true, force: true })
}
