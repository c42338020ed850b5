// The `postprepare` script. To install from a git URL, npm clones the repository, runs
// `npm install --force` in it, and packs it without running `prepack`. Only that install must build.
import { env } from 'node:process'

// The first variable is internal to npm, so the flag is checked as well.
const isGitDependency = '_PACOTE_NO_PREPARE_' in env || env['npm_config_force'] === 'true'
if (isGitDependency) await import('./main.ts')
