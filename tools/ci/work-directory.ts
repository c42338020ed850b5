// The temporary directory that the steps of a run share, and the variables that name its parts.
import { mkdirSync, mkdtempSync, readFileSync, statfsSync, writeFileSync } from 'node:fs'
import { freemem, tmpdir } from 'node:os'
import { join } from 'node:path'

const RAM_DISK = '/dev/shm'
const RAM_DISK_BYTES = 10 * 2 ** 30

export function createWorkDirectory(): string {
  const directory = mkdtempSync(join(hasRamDisk() ? RAM_DISK : tmpdir(), 'ci-'))
  for (const name of ['bin', 'tmp', 'workspace']) mkdirSync(join(directory, name))

  // Maven's local repository is not safe for concurrent use, so each run of Maven takes a lock.
  const lock = join(directory, 'maven.lock')
  const maven = `PATH=${quote(process.env['PATH']!)} exec flock ${quote(lock)} mvn "$@"`
  writeFileSync(join(directory, 'bin/mvn'), `#!/usr/bin/env bash\n${maven}\n`, { mode: 0o755 })

  return directory
}

export function createEnvironment(directory: string, isComplete: boolean): NodeJS.ProcessEnv {
  return {
    ...process.env,
    CI_IS_COMPLETE: String(isComplete),
    CI_RUN_DIRECTORY: directory,
    KAFKETTE_TEST_WORKSPACE: join(directory, 'workspace'),
    // Without a shared cache, each process that loads the sources strips their types again.
    NODE_COMPILE_CACHE: join(directory, 'compile-cache'),
    NO_COLOR: '1',
    PATH: `${join(directory, 'bin')}:${process.env['PATH']}`,
  }
}

/** The package tests write and delete many installations, which takes minutes on some disks. */
function hasRamDisk(): boolean {
  const mount = readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .findLast((line) => line.includes(` ${RAM_DISK} `))
  if (mount === undefined || /\b(ro|noexec)\b/.test(mount)) return false

  const { bavail, bsize } = statfsSync(RAM_DISK)
  return Math.min(bavail * bsize, freemem()) > RAM_DISK_BYTES
}

function quote(word: string): string {
  return `'${word.replaceAll("'", String.raw`'\''`)}'`
}
