// Runs the README's commands in the `pwsh` on the PATH, through the scripts that Node's installer
// for Windows provides as `npm` and `npx`.
import { copyFile, mkdir, mkdtemp, symlink } from 'node:fs/promises'
import { delimiter, join } from 'node:path'
import { beforeAll, describe, expect, it } from 'vitest'
import { installIntoWorkspace } from '../package/support/global-setup.ts'
import { README } from '../package/support/guide.ts'
import { expectFixtureExample, expectOtherExamples } from '../package/support/readme.ts'
import { UserProject } from '../package/support/user-project.ts'
import { workspace } from '../package/support/workspace.ts'
import {
  COMMAND_TIMEOUT_MS,
  createClone,
  expectSuccess,
  registryVariables,
  systemPath,
  TEST_TIMEOUT_MS,
} from './support/clone.ts'
import { runCommand } from './support/command.ts'
import { download } from './support/downloads.ts'

const PWSH = 'POWERSHELL_TELEMETRY_OPTOUT=1 POWERSHELL_UPDATECHECK=Off pwsh -NoProfile'

beforeAll(() => installIntoWorkspace())

// The older scripts forward `$args`, and the newer ones evaluate the command line again.
describe.each([
  { npm: '10.8.2', unquoted: '[a b]' },
  { npm: '11.19.1', unquoted: '[--][a,b]' },
])('with the scripts of npm $npm', ({ npm, unquoted }) => {
  let scripts: string

  beforeAll(async () => {
    scripts = await installScripts(npm)
  })

  function powerShellIn(project: UserProject) {
    return (command: string, expectedCode = 0) => {
      project.write('line.ps1', `$ErrorActionPreference = 'Stop'\n${command}\nexit $LASTEXITCODE`)
      return project.run(`PATH='${scripts}':$PATH ${PWSH} -File line.ps1`, expectedCode)
    }
  }

  it('passes a bare -- and a list as the installation guide describes', async () => {
    const project = await UserProject.empty(24)
    project.write('package.json', { scripts: { show: 'printf [%s]' } })
    const shell = powerShellIn(project)

    expect(await shell('(Get-Command npx).Source')).toContain(join(scripts, 'npx.ps1'))
    expect(await shell('npm run --silent show "--" -- a,b')).toBe(unquoted)
  })

  it('reaches the npm scripts of a clone', async () => {
    const project = await UserProject.empty(24)
    project.write('package.json', { scripts: { scenario: 'echo ran', test: 'echo ran tests' } })
    await project.run('npm install')

    const output = await powerShellIn(project)(README.blocks[0]!.text)
    expect(output).toMatch(/^ran failover$[^]*^ran tests$/m)
  })

  it('installs the package and runs every example', async () => {
    const project = await UserProject.empty(24)
    const shell = powerShellIn(project)

    await expectFixtureExample(project, shell)
    await expectOtherExamples(project, shell)
  })
})

describe('a clone', { timeout: TEST_TIMEOUT_MS }, () => {
  const { home, clone } = createClone()

  it("passes the README's first two commands", async () => {
    const env = {
      ...registryVariables(),
      PATH: [await installScripts('11.19.1'), systemPath()].join(delimiter),
      HOME: home,
      COMMANDS: README.blocks[0]!.text,
    }
    const options = { cwd: clone, env, timeoutMs: COMMAND_TIMEOUT_MS }
    const result = await runCommand('sh', ['-c', `${PWSH} -Command "$COMMANDS"`], options)

    expectSuccess(result, /verdict: pass[^]*\d+ passed, 0 failed/)
  })
})

/** Returns a directory with the layout of a Node installation on Windows. */
async function installScripts(version: string) {
  const npm = await download('npm-package', `npm@${version}`)
  const directory = await mkdtemp(workspace('npm-'))

  await mkdir(join(directory, 'node_modules'))
  await symlink(npm, join(directory, 'node_modules/npm'))
  for (const name of ['npm.ps1', 'npx.ps1']) {
    await copyFile(join(npm, 'bin', name), join(directory, name))
  }
  return directory
}
