import type { SelectionOptions } from '../../containers/compose/project.ts'
import { printWarning } from '../print-problem.ts'

/** The flags that select a project's files and services. */
export interface ProjectFlags {
  readonly file?: readonly string[]
  readonly envFile?: readonly string[]
  readonly profile?: readonly string[]
  readonly skip?: readonly string[]
  readonly projectDirectory?: string
  readonly projectName?: string
}

export function selectionOf(flags: ProjectFlags): SelectionOptions {
  return {
    ...flags,
    cwd: process.cwd(),
    env: process.env,
    files: flags.file,
    envFiles: flags.envFile,
    profiles: flags.profile,
    warn: printWarning,
  }
}
