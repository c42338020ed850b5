import { truncateSync, unlinkSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { ScriptFiles } from '../../../../containers/shell/script-files.ts'
import { containerFiles, type Mounts } from '../../../support/compose/plain-service.ts'
import { projectFolder } from '../../../support/compose/project-folder.ts'

async function mount(mounts: Mounts = {}, isServer = false) {
  const stops: string[] = []
  const files = new ScriptFiles(containerFiles(mounts), isServer, (reason) => stops.push(reason))
  await files.mount()
  return { files, stops }
}

it('copies a folder without its dependencies and the files that other mounts hide', async () => {
  const path = projectFolder({ a: 'outer', 'node_modules/a': '', 'volume/a': '' })
  const { files } = await mount({ '/m': { path }, '/m/a': 'inner', '/m/volume': {} })

  expect(await files.readdir('/m')).toEqual(['a', 'volume'])
  expect(await files.readdir('/m/volume')).toEqual([])
  expect(String(files.read('/m/a'))).toBe('inner')
})

it('knows that a file is absent only in a bind mount or /tmp', async () => {
  const { files } = await mount({ '/m': { path: projectFolder({ a: '' }) }, '/volume': {} })
  const paths = ['/m/a', '/m/b', '/volume/a', '/tmp/a', '/etc/a']
  expect(paths.filter((path) => files.isKnownAbsent(path))).toEqual(['/m/b', '/tmp/a'])
})

it('records the lookups that might succeed in Docker', async () => {
  const { files } = await mount({ '/m': { path: projectFolder({ a: '' }) }, '/volume': {} })
  for (const path of ['/m', '/volume']) await files.readdirWithFileTypes(path)
  for (const path of ['/m/a', '/absent', '/written']) await files.exists(path)
  await files.writeFile('/written', '')
  files.checkTests()

  expect([...files.missed]).toEqual(['/volume', '/absent'])
})

it.each([
  ['/a', false, 'ENOENT', 1],
  ['/a', true, 'ENOENT', 0],
  ['/tmp/a', false, 'ENOENT', 0],
  ['/tmp', false, 'EISDIR', 0],
  ['/etc/kafka/server.properties', false, 'ENOENT', 1],
])(
  'reading %s with mayBeAbsent %s gives %s and %i stops',
  async (path, mayBeAbsent, code, count) => {
    const { files, stops } = await mount()
    expect(() => files.read(path, mayBeAbsent)).toThrow(code)
    expect(stops).toHaveLength(count)
  },
)

it.each([
  ['/a.properties', true, 0],
  ['/a.properties', false, 1],
  ['/a.json', true, 1],
  ['/a.sh', false, 0],
  ['/usr/bin/a', false, 0],
  ['/etc/profile', false, 0],
  ['/etc/kafka/server.properties', false, 0],
])(
  'after a skipped program, reading %s with mayBeAbsent %s gives %i stops',
  async (path, mayBeAbsent, count) => {
    const { files, stops } = await mount({ [path]: 'a' }, true)
    files.markUnknown('/', 'it may have changed')
    files.read(path, mayBeAbsent)
    expect(stops).toHaveLength(count)
  },
)

it('stops at a test for a script that a skipped program may have created', async () => {
  const { files, stops } = await mount()
  files.markUnknown('/a', 'it may have changed')
  for (const path of ['/a/b.sh', '/ab']) await files.exists(path)
  files.checkTests()

  expect(stops).toEqual(['/a/b.sh is unknown, because it may have changed'])
})

it("keeps /dev/null and the image's scripts empty", async () => {
  const { files } = await mount({ '/dev/null': '' })
  await files.writeFile('/dev/null', 'a')

  expect(files.read('/dev/null')).toHaveLength(0)
  expect(files.read('/etc/profile')).toHaveLength(0)
})

it('stops at a large or unreadable file, and never opens an empty one', async () => {
  const path = projectFolder({ large: '', gone: 'a', empty: '' })
  truncateSync(join(path, 'large'), 16 * 2 ** 20 + 1)
  const { files, stops } = await mount({ '/m': { path } })
  for (const name of ['gone', 'empty']) unlinkSync(join(path, name))

  for (const name of ['large', 'gone', 'empty']) files.read(`/m/${name}`)
  expect(stops).toEqual(['/m/large is larger than 16 MiB', '/m/gone cannot be read'])
})
