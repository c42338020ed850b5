import { expect, it } from 'vitest'
import { reachableText } from '../../../../containers/init/reachable-text.ts'
import { plainService } from '../../../support/compose/plain-service.ts'
import { projectFolder } from '../../../support/compose/project-folder.ts'

const mounts = { '/s/a.sh': 'SCRIPT', '/s/b.py': 'SOURCE', '/s/data': 'DATA', '/bin/tool': 'TOOL' }

it.each<[string, boolean, string[]]>([
  ['ls /s', false, []],
  ['ls /s', true, ['SCRIPT', 'SOURCE']],
  ['run-parts /s', false, ['SCRIPT']],
  ['ls /s; sh /s/a.sh', false, ['SCRIPT']],
  ['cd /s; sh a.sh', false, ['SCRIPT']],
  ['cd /s; cat b.py', false, []],
  ['sh a.sh', false, []],
  ['tool', false, ['TOOL']],
  ['echo tool', false, []],
])('for %s, with listsAll %s, reads %j', (command, listsAll, texts) => {
  const { shell, other } = reachableText(plainService({ mounts }), command.split(' '), listsAll)
  expect(`${shell} ${other}`.match(/[A-Z]+/g) ?? []).toEqual(texts)
})

it('reads a file once', () => {
  expect(reachableText(plainService({ mounts }), ['/s/b.py', 's/b.py']).other).toBe('SOURCE')
})

it('finds a script in a subdirectory of a mount', () => {
  const service = plainService({
    mounts: { '/m': { path: projectFolder({ 's/a.sh': 'SCRIPT' }) } },
  })
  expect(reachableText(service, ['cd /m/s; sh a.sh']).shell).toContain('SCRIPT')
})

const paths = (length: number, suffix = '') =>
  Array.from({ length }, (_, index) => `/${index}${suffix}`)

it('reads at most 50 files', () => {
  const names = paths(60, '.py')
  const service = plainService({ mounts: Object.fromEntries(names.map((name) => [name, 'a'])) })
  expect(reachableText(service, names).other.split('\n')).toHaveLength(50)
})

it('gives up after 5,000 lookups', () => {
  expect(reachableText(plainService({ mounts }), [...paths(5001, '.txt'), '/s/b.py']).other).toBe(
    '',
  )
})

it('searches at most 50 directories, not counting those that do not exist', () => {
  const words = [...paths(60), 'cd /s; sh a.sh']
  const volumes = Object.fromEntries(paths(60).map((path) => [path, {}]))

  expect(reachableText(plainService({ mounts }), words).shell).toContain('SCRIPT')
  expect(
    reachableText(plainService({ mounts: { ...mounts, ...volumes } }), words).shell,
  ).not.toContain('SCRIPT')
})
