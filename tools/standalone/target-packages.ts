import { execSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
} from 'node:fs'
import { join } from 'node:path'
import { NODE_MODULES } from '../../fixture/launch/npm-packages.ts'
import type { BuildTarget } from './targets.ts'

const CACHE = join(NODE_MODULES, '.cache/standalone')
const NPM_CI =
  'npm ci --omit=dev --omit=peer --ignore-scripts --no-bin-links --prefer-offline --no-audit --no-fund'

interface LockedPackage {
  readonly dev?: boolean
  readonly os?: readonly string[]
  readonly cpu?: string | readonly string[]
  readonly libc?: readonly string[]
}

interface LockFile {
  readonly packages: Readonly<Record<string, LockedPackage>>
}

/**
 * Installs the production dependencies of the project in `manifests` as npm would on the target, and
 * returns their node_modules. npm checks each download against the lock file. The result is cached.
 */
export function installForTarget(manifests: string, target: BuildTarget): string {
  const { name, os, cpu } = target
  const lock = readFileSync(join(manifests, 'package-lock.json'))
  const hash = createHash('sha256').update(lock).digest('hex').slice(0, 12)
  const prefix = join(CACHE, `${name}-${hash}`)
  if (!existsSync(prefix)) {
    mkdirSync(CACHE, { recursive: true })
    const staging = mkdtempSync(`${prefix}-`)
    try {
      for (const file of ['package.json', 'package-lock.json']) {
        copyFileSync(join(manifests, file), join(staging, file))
      }
      const command = `${NPM_CI} --prefix . --os=${os} --cpu=${cpu} --libc=glibc`
      execSync(command, { cwd: staging, stdio: 'pipe' })
      assertComplete(staging, JSON.parse(lock.toString()) as LockFile, target)
      if (!existsSync(prefix)) renameSync(staging, prefix)
    } finally {
      rmSync(staging, { recursive: true, force: true })
    }
  }
  return join(prefix, 'node_modules')
}

/** The platform packages are optional dependencies, and npm ignores a failure to download one. */
function assertComplete(prefix: string, { packages }: LockFile, target: BuildTarget): void {
  for (const [path, { dev = false, os = [], cpu = [], libc = ['glibc'] }] of Object.entries(
    packages,
  )) {
    const isForTarget = os.includes(target.os) && cpu.includes(target.cpu) && libc.includes('glibc')
    if (isForTarget && !dev && !existsSync(join(prefix, path))) {
      throw new Error(`npm could not download ${path} for ${target.name}; check the registry`)
    }
  }
}
