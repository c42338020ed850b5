// Imitates a minimal Alpine container: no shell, no root, and a read-only package and home.
// Creating it needs pip, and root access with the right to mount.
import { relative } from 'node:path'
import { expect, it } from 'vitest'
import { runCommand } from './support/command.ts'
import { download } from './support/downloads.ts'
import { installPackage, Terminal, type Platform } from './support/platform.ts'
import { checksExcept, tour } from './support/tour.ts'

const USER_ID = 12345
/** The mounts and processes end with their namespaces. */
const NAMESPACES = ['--mount', '--pid', '--kill-child']
const ENTER_ROOT = `
  mount -t proc proc proc
  mount --bind /dev/null dev/null
  unshare --root=. --wd="$0" --setuid=${USER_ID} --setgid=${USER_ID} /bin/node "$@"`

const project = await installPackage('--libc=musl')
await project.run(
  `cp -r '${await download('musl')}'/root/* . && chmod -R a+rX . && mkdir -m 1777 tmp`,
)

const musl: Platform = {
  project,
  runtime: ['node'],
  run(args, cwd) {
    const shell = ['sh', '-ec', ENTER_ROOT, `/${relative(project.path, cwd)}`, ...args]
    const env = { PATH: '/usr/bin:/bin', HOME: '/' }
    return runCommand('unshare', [...NAMESPACES, ...shell], { cwd: project.path, env })
  },
}

it('runs without glibc and without privileges', async () => {
  const script = '`${process.getuid()} ${process.report.getReport().header.glibcVersionRuntime}`'

  expect(await new Terminal(musl).run(['-p', script])).toBe(`${USER_ID} undefined\n`)
})

tour(musl, checksExcept('start --detach'))

it('start --detach says how to replace the read-only home', async () => {
  expect(await new Terminal(musl).kafkette('start --detach --port 0', 1)).toContain(
    'XDG_CACHE_HOME',
  )
})
