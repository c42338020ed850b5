// The switch to the addon happens once per process, so each case has its own.
import { spawnSync } from 'node:child_process'
import { describe, expect, it } from 'vitest'

const CRC = new URL('../../../../src/base/crc.ts', import.meta.url)

/** Prints the standard check value, and whether the addon was requested, before and after 1 MiB. */
function check(hasAddon: boolean): { readonly stdout: string; readonly stderr: string } {
  const program = `
  import Module from 'node:module'
  let isRequested = false
  const load = Module._load
  Module._load = (name, ...rest) => {
    isRequested ||= name === '@node-rs/crc32'
    if (isRequested && !${hasAddon}) throw new Error('Cannot find native binding')
    return load(name, ...rest)
  }
  const { crc32c } = await import('${CRC.href}')
  for (const bytes of [0, 1 << 20]) {
    crc32c(Buffer.alloc(bytes))
    console.log(crc32c(Buffer.from('123456789')).toString(16), isRequested)
  }`
  return spawnSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' })
}

describe('crc32c', () => {
  it('loads the addon only for a large amount of data, and keeps its results', () => {
    const { stdout, stderr } = check(true)
    expect(stdout).toBe('e3069283 false\ne3069283 true\n')
    expect(stderr).not.toContain('KAFKETTE_SLOW_CRC')
  })

  it('warns once and continues if the addon is missing', () => {
    const { stdout, stderr } = check(false)
    expect(stdout).toBe('e3069283 false\ne3069283 true\n')
    expect(stderr.match(/KAFKETTE_SLOW_CRC.*Cannot find native binding/g)).toHaveLength(1)
  })
})
