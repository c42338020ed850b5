import { join } from 'node:path'
import { runCommand } from './support/command.ts'
import { download } from './support/downloads.ts'
import { installPackage, type Platform } from './support/platform.ts'
import { tourWithoutNode } from './support/tour.ts'

const program = join(await download('npm-package', '@deno/linux-x64-glibc@2.9.10'), 'deno')
const project = await installPackage()
const flags = ['run', '--allow-all', '--cached-only']
const env = { HOME: project.path, DENO_NO_UPDATE_CHECK: '1' }

const deno: Platform = {
  project,
  runtime: [program, ...flags],
  run: (args, cwd) => runCommand(program, [...flags, ...args], { cwd, env }),
}

tourWithoutNode(deno, 'Deno')
