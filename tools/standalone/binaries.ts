import { closeSync, globSync, openSync, readSync } from 'node:fs'
import { join } from 'node:path'
import { nodeFileName, type BuildTarget } from './targets.ts'

const HEADER_BYTES = 4096
const ELF_MAGIC = 0x464c457f
const MACH_O_MAGIC = 0xfeedfacf
const DOS_MAGIC = 0x5a4d
const CPUS: Readonly<Record<BuildTarget['os'], Readonly<Record<number, string>>>> = {
  linux: { 0x3e: 'x64', 0xb7: 'arm64' },
  darwin: { 0x1000007: 'x64', 0x100000c: 'arm64' },
  win32: { 0x8664: 'x64', 0xaa64: 'arm64' },
}
/** Part of each native addon's path. */
const ADDONS = ['crc32', 'xxhash', 'snappy', 'lz4', 'lmdb', 'fs-native-extensions']

/** Most targets cannot be run where they are built, so this checks the header of each binary. */
export function checkBinaries(directory: string, target: BuildTarget): void {
  const addons = globSync('**/*.node', { cwd: directory })
  for (const name of target.os === 'linux' ? [...ADDONS, 'koffi'] : ADDONS) {
    const { length } = addons.filter((file) => file.includes(name))
    if (length !== 1) throw new Error(`Expected 1 ${name} addon in ${directory}, found ${length}`)
  }
  for (const file of [nodeFileName(target), ...addons].map((name) => join(directory, name))) {
    const found = platformOf(readHeader(file))
    if (found !== target.name) throw new Error(`${file} is for ${found}, not for ${target.name}`)
  }
}

function readHeader(file: string): Buffer {
  const header = Buffer.alloc(HEADER_BYTES)
  const fd = openSync(file, 'r')
  try {
    readSync(fd, header)
  } finally {
    closeSync(fd)
  }
  return header
}

function platformOf(header: Buffer): string {
  const name = (os: BuildTarget['os'], cpu: number): string => `${os}-${CPUS[os][cpu] ?? 'unknown'}`
  if (header.readUInt32LE() === ELF_MAGIC) return name('linux', header.readUInt16LE(18))
  if (header.readUInt32LE() === MACH_O_MAGIC) return name('darwin', header.readUInt32LE(4))
  if (header.readUInt16LE() === DOS_MAGIC) {
    return name('win32', header.readUInt16LE(header.readUInt32LE(0x3c) + 4))
  }
  return 'an unknown platform'
}
