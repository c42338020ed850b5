import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ROOT } from '../../../tools/build/manifest.ts'
import { UserProject } from './user-project.ts'
import { NODE_RELEASES, pinned, TOOLS, workspace, WORKSPACE_VARIABLE } from './workspace.ts'

/** Packs the build and installs it once, for the tests that need no installation of their own. */
export default async function setup() {
  const removeWorkspace = packIntoWorkspace()
  installTools()
  const shared = await UserProject.install(
    pinned('kafkajs', '@platformatic/kafka', 'vitest', 'jest', 'typescript', '@types/node'),
  )
  renameSync(shared.path, workspace('shared'))
  return removeWorkspace
}

/** Creates the workspace with the tarball and the examples. Returns a function that removes it. */
export function packIntoWorkspace() {
  process.env[WORKSPACE_VARIABLE] = mkdtempSync(join(tmpdir(), 'kafkette-package-'))
  cpSync(join(ROOT, 'examples'), workspace('kafkette/examples'), { recursive: true })
  npm(ROOT, 'pack', '--ignore-scripts', '--pack-destination', workspace('kafkette'))
  return () => rmSync(workspace(), { recursive: true, force: true })
}

function installTools() {
  const { platform, arch } = process
  const node = `${platform === 'darwin' && arch === 'arm64' ? 'node-bin' : 'node'}-${platform}-${arch}`
  const dependencies: Record<string, string> = { pnpm: '12.30.1' }
  for (const [major, version] of Object.entries(NODE_RELEASES)) {
    dependencies[`node${major}`] = `npm:${node}@${version}`
  }
  mkdirSync(TOOLS, { recursive: true })
  const allowScripts = { pnpm: true }
  writeFileSync(join(TOOLS, 'package.json'), JSON.stringify({ dependencies, allowScripts }))
  npm(TOOLS, 'install', '--prefer-offline', '--no-audit', '--prefix', TOOLS)
}

function npm(cwd: string, ...args: string[]) {
  execFileSync('npm', args, { cwd, stdio: 'pipe' })
}
