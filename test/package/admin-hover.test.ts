// An editor shows the doc comments of the packed declarations when the pointer is over `k.admin`.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { UserProject } from './support/user-project.ts'

/** A member of a class, with the line before it. */
const MEMBER =
  /^(?<before>.*)\n(?= {4}(?:get |readonly )?(?!constructor)(?<name>\w+)[(<:?](?<rest>.*))/gm

it('documents every member of k.admin, including the nested ones', async () => {
  const types = join((await UserProject.shared()).path, 'node_modules/kafkette/dist/types')
  const source = globSync('src/client/admin/*.d.ts', { cwd: types })
    .map((file) => readFileSync(join(types, file), 'utf8'))
    .join('\n')
  const documented = new Map<string, boolean>()

  const visit = (type: string, path: string): void => {
    const [body = ''] = new RegExp(`declare class ${type} [^]*?\\n}`).exec(source) ?? []
    expect(body).toContain(type)

    for (const line of body.matchAll(MEMBER)) {
      const { before = '', name, rest = '' } = line.groups ?? {}
      documented.set(`${path}.${name}`, before.endsWith('*/'))
      const nested = / (Admin\w+);$/.exec(rest)?.[1]
      if (nested !== undefined) visit(nested, `${path}.${name}`)
    }
  }

  // A mapped type would lose the comments, so the type must be the class itself.
  const alias = readFileSync(join(types, 'fixture/base/cluster-admin.d.ts'), 'utf8')
  expect(alias).toContain('type ClusterAdmin = AdminCalls;')
  visit('AdminCalls', 'k.admin')

  expect([...documented.keys()]).toEqual(
    expect.arrayContaining([
      'k.admin.listTopics',
      'k.admin.topics.describe',
      'k.admin.groups.delete',
    ]),
  )
  expect([...documented].filter(([, hasText]) => !hasText).map(([name]) => name)).toEqual([])
})
