// Needs the packages qemu-user, libc6-arm64-cross, libstdc++6-arm64-cross and libatomic1-arm64-cross.
// qemu emulates one process, so these are only checks that start no other.
import { join } from 'node:path'
import { describe } from 'vitest'
import { requireProgram } from '../../fixture/launch/servers/server-software.ts'
import { runCommand } from './support/command.ts'
import { downloadNode } from './support/downloads.ts'
import { installPackage, type Platform } from './support/platform.ts'
import { tour } from './support/tour.ts'

const qemu = requireProgram('qemu-aarch64', 'Install the "qemu-user" package.')
const node = join(await downloadNode('linux-arm64'), 'node')
const project = await installPackage('--cpu=arm64 --libc=glibc')

function emulate(cpu: string): Platform {
  const flags = ['-L', '/usr/aarch64-linux-gnu', '-cpu', cpu, node]
  return {
    project,
    runtime: [qemu, ...flags],
    run: (args, cwd) => runCommand(qemu, [...flags, ...args], { cwd }),
  }
}

describe('on a Neoverse N1', () => {
  tour(emulate('neoverse-n1'), ['failover in memory', 'compression'])
})

// Together, these load every addon that ARMv8.0 can run.
describe('on a Cortex-A72', () => {
  tour(emulate('cortex-a72'), ['kafkajs with data on disk', 'compression'])
})
