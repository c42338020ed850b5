import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, it } from 'vitest'
import { builtinPlugins } from '../../../../connect/main/builtin-plugins.ts'
import { Plugins } from '../../../../connect/plugins/plugins.ts'
import {
  ConfigResolver,
  resolveWorkerProperties,
} from '../../../../connect/plugins/config-resolver.ts'

const directory = mkdtempSync(join(tmpdir(), 'kafkette-providers-'))
const file = join(directory, 'secrets.properties')
writeFileSync(file, 'user=me\npassword=a:b}c\n')
writeFileSync(join(directory, 'token'), 'xyz\n')
mkdirSync(join(directory, 'folder'))
process.env.KAFKETTE_TEST_VALUE = 'from the process'
const plugins = new Plugins(builtinPlugins)
const PACKAGE = 'org.apache.kafka.common.config.provider'
const WORKER = {
  'config.providers': 'file, dir,env',
  'config.providers.file.class': `${PACKAGE}.FileConfigProvider`,
  'config.providers.dir.class': 'DirectoryConfigProvider',
  'config.providers.env.class': 'EnvVarConfigProvider',
}

afterAll(() => rmSync(directory, { recursive: true }))

async function resolved(text: string, more: Record<string, string> = {}): Promise<string> {
  const resolver = new ConfigResolver({ ...WORKER, ...more }, plugins)
  return (await resolver.resolve({ text })).properties.text!
}

describe('config providers', () => {
  it('read files, directories and the environment', async () => {
    expect(await resolved(`\${file:${file}:user}/\${file:${file}:password}`)).toBe('me/a:b}c')
    expect(await resolved(`\${dir:${directory}:token}`)).toBe('xyz\n')
    expect(await resolved('${env:KAFKETTE_TEST_VALUE}')).toBe('from the process')
  })

  it('end each reference at its closing brace', async () => {
    const [variable, value] = ['${env:KAFKETTE_TEST_VALUE}', 'from the process']
    expect(await resolved(`${variable}:${variable}`)).toBe(`${value}:${value}`)
    expect(await resolved(`/\${topic}?token=${variable}`)).toBe(`/\${topic}?token=${value}`)
    expect(await resolved(`{"a":"${variable}","b":1}`)).toBe(`{"a":"${value}","b":1}`)
  })

  it('scan unclosed references in linear time', async () => {
    const text = '${env:'.repeat(100_000)
    expect(await resolved(text)).toBe(text)
  })

  it('leave unknown references unchanged', async () => {
    for (const text of [
      `\${file:${file}:nothing}`,
      `\${dir:${directory}:folder}`,
      `\${dir:${directory}/none:token}`,
      '${other:a:b}',
      '${env:KAFKETTE_NO_SUCH_VALUE}',
      '${plain}',
    ]) {
      expect(await resolved(text)).toBe(text)
    }
  })

  it('read only from allowed locations', async () => {
    const text = `\${file:${file}:user}`
    const allow = (path: string): Record<string, string> => ({
      'config.providers.file.param.allowed.paths': path,
    })
    expect(await resolved(text, allow(directory))).toBe('me')
    const folder = join(directory, 'folder')
    expect(await resolved(text, allow(folder))).toBe(text)
    const around = `\${file:${folder}/../secrets.properties:user}`
    expect(await resolved(around, allow(folder))).toBe(around)
    await expect(resolved(text, allow('relative'))).rejects.toThrow('is not absolute')
    const pattern = { 'config.providers.env.param.allowlist.pattern': '^OTHER' }
    const variable = '${env:KAFKETTE_TEST_VALUE}'
    expect(await resolved(variable, pattern)).toBe(variable)
  })

  it('match allowlist.pattern against the whole variable name', async () => {
    const variable = '${env:KAFKETTE_TEST_VALUE}'
    const allowing = (pattern: string): Promise<unknown> =>
      resolved(variable, { 'config.providers.env.param.allowlist.pattern': pattern })
    expect(await allowing('TEST_.*')).toBe(variable)
    expect(await allowing('\\p{Upper}+_TEST_.*')).toBe(process.env.KAFKETTE_TEST_VALUE)
    await expect(allowing('(')).rejects.toThrow('allowlist.pattern: Invalid regex')
  })

  it('report invalid settings and unreadable files', async () => {
    await expect(resolved('${file:/no/such/file:a}')).rejects.toThrow('cannot read /no/such/file')
    await expect(resolved('${env:path:A}')).rejects.toThrow('Path is not supported')
    const missing = { 'config.providers': 'x' }
    expect(() => new ConfigResolver(missing, plugins)).toThrow(
      'config.providers.x.class is missing',
    )
  })

  it('serve the worker’s own settings, but not plugin.path', async () => {
    const given = { ...WORKER, a: `\${file:${file}:user}`, 'plugin.path': `\${file:${file}:user}` }
    const properties = await resolveWorkerProperties(given, plugins)
    expect(properties).toEqual({ ...given, a: 'me' })
  })
})
