import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { runCommand, type RunOptions } from './command.ts'
import { download, downloadNode } from './downloads.ts'

/** If the tests are killed, an idle server ends by itself after this time. */
const SERVER_IDLE_SECONDS = 120

/** Wine shows the Linux file system as drive Z. */
export function windowsPath(path: string) {
  return `Z:${path.replaceAll('/', '\\')}`
}

/** A Wine 10 prefix with its own wineserver, and the pinned Node for Windows on its PATH. */
export class Wine implements AsyncDisposable {
  readonly #programs: string
  readonly #prefix: string
  readonly #env: NodeJS.ProcessEnv

  private constructor(installation: string, node: string, prefix: string, user: string) {
    this.#programs = join(installation, 'tree/usr/lib/wine')
    this.#prefix = prefix
    this.#env = {
      USER: user,
      HOME: prefix,
      WINEPREFIX: prefix,
      WINEPATH: windowsPath(node),
      WINEDEBUG: '-all',
      WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe,winedbg.exe=',
    }
  }

  /** Downloads Wine and Node on first use. The profile and TEMP are in `C:\users\USER`. */
  static async start(user = 'tom') {
    const [installation, node] = await Promise.all([download('wine'), downloadNode('win-x64')])
    const prefix = await createPrefix(join(installation, 'template'), user)

    const wine = new Wine(installation, node, prefix, user)
    const { code, output } = await wine.#server(`--persistent=${SERVER_IDLE_SECONDS}`)
    if (code !== 0) throw new Error(`wineserver exited with ${code}: ${output}`)
    return wine
  }

  /** Runs a Windows command, such as `['node', 'main.js']`. `cwd` is a Linux path. */
  run(command: readonly string[], options: RunOptions = {}) {
    const env = { ...this.#env, ...options.env }
    return runCommand(join(this.#programs, 'wine64'), command, { ...options, env })
  }

  /** Ends every process of this prefix, and removes it. */
  async [Symbol.asyncDispose]() {
    await this.#server('--kill')
    await this.#server('--wait')
    await rm(this.#prefix, { recursive: true, force: true })
  }

  #server(option: string) {
    return runCommand(join(this.#programs, 'wineserver'), [option], { env: this.#env })
  }
}

/** Booting a new prefix copies 770 MB, so each one shares the template's `C:\windows` instead. */
async function createPrefix(template: string, user: string) {
  const prefix = await mkdtemp(join(tmpdir(), 'kafkette-wine-'))
  await mkdir(join(prefix, 'drive_c/users', user, 'AppData/Local/Temp'), { recursive: true })
  await symlink(join(template, 'drive_c/windows'), join(prefix, 'drive_c/windows'))
  for (const name of ['dosdevices', '.update-timestamp']) {
    await cp(join(template, name), join(prefix, name), { recursive: true, verbatimSymlinks: true })
  }

  const escapedUser = user.replaceAll(
    /[^ -~]/g,
    (letter) => `\\x${letter.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )
  for (const name of ['system.reg', 'user.reg', 'userdef.reg']) {
    const registry = await readFile(join(template, name), 'utf8')
    const renamed = registry.replaceAll('users\\\\template', `users\\\\${escapedUser}`)
    await writeFile(join(prefix, name), renamed)
  }
  return prefix
}
