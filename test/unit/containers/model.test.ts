// The expected values are those of `docker compose config`.
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { findPublished } from '../../../containers/model/ports.ts'
import { loadProject, type SelectionOptions } from '../../../containers/compose/project.ts'
import type { ContainerSpec } from '../../../containers/model/container-spec.ts'
import { projectFolder, type ProjectFiles } from '../../support/compose/project-folder.ts'

type Options = Partial<SelectionOptions>

function load(files: ProjectFiles, options: Options = {}) {
  const folder = projectFolder(files)
  const warnings: string[] = []
  const warn = (text: string) => void warnings.push(text)
  const { services } = loadProject({
    env: {},
    warn,
    ...options,
    cwd: join(folder, options.cwd ?? ''),
  })
  const byName = Object.fromEntries(services.map((service) => [service.name, service]))
  return { folder, warnings, services, a: byName['a'] as ContainerSpec }
}

const only = (a: object, top: object = {}) => ({ 'compose.yaml': { services: { a }, ...top } })
const image = (name: string) => ({ services: { a: { image: name } } })

describe('variables', () => {
  it.each([
    ['$A/${A}', '1/1'],
    ['$$A $ a $1 $(x)', '$A $ a $1 $(x)'],
    ['${EMPTY:-x}${EMPTY-y}${NONE-z}', 'xz'],
    ['${A:+x}${EMPTY:+y}${EMPTY+z}${NONE+w}', 'xz'],
    ['${NONE:-${EMPTY:-${A}}}', '1'],
    ['${NONE:-{a}} ${NONE:-a}b}', '{a} ab}'],
    ['${A:?missing} ${constructor:-c} $COMPOSE_PROJECT_NAME', '1 c shop'],
  ])('interpolates %s', (text, expected) => {
    expect(load(only({ image: text }), { env: { A: '1', EMPTY: '' } }).a.image).toBe(expected)
  })

  it('warns once about a variable that is not set', () => {
    const { a, warnings } = load(only({ image: 'k$TAG$TAG' }))
    expect([a.image, ...warnings]).toEqual(['k', expect.stringContaining('TAG is not set')])
  })

  it.each([
    ['export V = two words # comment', 'two words'],
    ['V="x\\ny \\"q\\" ${A} \\$A" # comment', 'x\ny "q" 1 $A'],
    ["V='$A \\n'", '$A \\n'],
    ['V: a#b', 'a#b'],
    ['\uFEFFB=2  \r\n\r\nV="$B\r\n$A"\r\n', '2\n1'],
  ])('reads %j from .env', (text, expected) => {
    const files = { ...only({ image: '$V' }), '.env': text }
    expect(load(files, { env: { A: '1' } }).a.image).toBe(expected)
  })

  it('prefers the shell to .env, and --env-file replaces .env', () => {
    const files = { ...only({ image: '$A$B${C-}' }), '.env': 'A=1\nB=1\nC=1', other: 'B=3' }
    expect(load(files, { env: { A: '2' } }).a.image).toBe('211')
    expect(load(files, { env: { A: '2' }, envFiles: ['other'] }).a.image).toBe('23')
  })

  it('prefers environment to env_file, and a later file to an earlier one', () => {
    const env_file = [
      '1.env',
      '2.env',
      { path: 'no', required: false },
      { path: 'raw', format: 'raw' },
      'gone',
    ]
    const { a, folder } = load(
      {
        ...only({ env_file, environment: ['Z=a=b', 'UNSET', 'SHELL'] }),
        '1.env': 'X=1\nY=$X\nZ=1\nUNSET=1',
        '2.env': 'X=2',
        raw: 'R="$X" # c',
      },
      { env: { SHELL: 's' } },
    )
    expect(a.environment).toEqual({ X: '2', Y: '1', Z: 'a=b', SHELL: 's', R: '"$X" # c' })
    expect(a.missingEnvFiles).toEqual([join(folder, 'gone')])
  })
})

describe('files', () => {
  it.each<[string, ProjectFiles, Options]>([
    [
      'a default name in a parent',
      { 'docker-compose.yml': image('x'), 'sub/f': '' },
      { cwd: 'sub' },
    ],
    ['the override', { 'compose.yaml': image('y'), 'compose.override.yaml': image('x') }, {}],
    [
      'only -f',
      { 'compose.yaml': image('x'), 'compose.override.yaml': image('y') },
      { files: ['compose.yaml'] },
    ],
    [
      'COMPOSE_FILE',
      { 1: image('y'), 2: image('x'), '.env': 'COMPOSE_FILE=1,2\nCOMPOSE_PATH_SEPARATOR=,' },
      {},
    ],
    [
      '.env beside the file',
      { 'd/f': image('$I'), 'd/.env': 'I=x', '.env': 'I=y' },
      { files: ['d/f'] },
    ],
    [
      'two documents',
      { 'compose.yaml': 'services: {a: {image: y}}\n---\nservices: {a: {image: x}}' },
      {},
    ],
    ['the first file format', { 'compose.yaml': 'a: {image: x}' }, {}],
    [
      'an include',
      { 'compose.yaml': { include: ['d/f'] }, 'd/f': image('$I'), 'd/.env': 'I=x' },
      {},
    ],
  ])('uses %s', (_, files, options) => {
    expect(load(files, options).a.image).toBe('x')
  })

  it('merges mappings, appends ports, replaces commands, and obeys !reset and !override', () => {
    const base = {
      environment: { A: 1, B: 1, C: 1 },
      ports: ['1:1'],
      command: ['x', 'y'],
      hostname: 'h',
    }
    const merged = (later: string) =>
      load({ ...only(base), 'compose.override.yaml': `services: {a: {${later}}}` }).a
    expect(merged('environment: [B=2], ports: ["2:2"], command: z')).toMatchObject({
      environment: { A: '1', B: '2', C: '1' },
      ports: [{ target: 1 }, { target: 2 }],
      command: ['z'],
    })
    const tagged = merged(
      'environment: {C: !reset null}, ports: !override ["2:2"], hostname: !reset x',
    )
    expect(tagged).toMatchObject({ ports: [{ target: 2 }], hostname: 'a' })
    expect(tagged.environment).toEqual({ A: '1', B: '1' })
  })

  it('resolves the paths of an extended service beside its own file', () => {
    const { a } = load({
      ...only({ extends: { file: 'd/base', service: 'b' }, volumes: ['./f:/two'] }),
      'd/base': { services: { b: { extends: 'c' }, c: { volumes: ['./f:/one:ro', './f:/two'] } } },
      'd/f': 'inner',
      f: 'outer',
    })
    expect(['/one', '/two'].map((path) => a.files.read(path))).toEqual(['inner', 'outer'])
  })

  it('finds files in bind mounts, configs and secrets', () => {
    const service = {
      volumes: ['./d:/d', 'named:/d/hidden', { type: 'bind', source: 'd/f', target: '/long' }],
      configs: [{ source: 'c', target: '/etc/c' }],
      secrets: ['s', 'e'],
    }
    const top = {
      configs: { c: { content: '$A' } },
      secrets: { s: { file: 'd/f' }, e: { environment: 'A' } },
    }
    const files = { ...only(service, top), 'd/f': 'f', 'd/hidden/f': 'f', outside: 'x' }
    const { a } = load(files, { env: { A: 'a' } })
    const paths = ['/d/f', '/long', '/etc/c', '/run/secrets/s', '/run/secrets/e']
    expect(paths.map((path) => a.files.read(path))).toEqual(['f', 'f', 'a', 'f', 'a'])
    for (const path of ['/d/hidden/f', '/d/../outside', '/d']) expect(a.files.read(path)).toBeNull()
  })

  it('reads the base image, variables and files of a Dockerfile', () => {
    const { a } = load({
      ...only({
        build: { context: 'd', args: { V: 2 } },
        image: 'mine',
        environment: { B: 'own' },
      }),
      'd/Dockerfile':
        'ARG V=1\nFROM maven AS m\nFROM kafka:${V}\nENV A="x y" \\\n B=2\nCOPY f /etc/\n',
      'd/f': 'f',
    })
    expect(a).toMatchObject({ image: 'kafka:2', environment: { A: 'x y', B: 'own' } })
    expect(a.files.read('/etc/f')).toBe('f')
  })
})

describe('services', () => {
  it.each<[unknown, string[]]>([
    [9092, []],
    ['1:9092', [':1']],
    ['127.0.0.2:1:9092/tcp', ['127.0.0.2:1']],
    ['127.0.0.1::9092', []],
    ['[::1]:1:9092', ['::1:1']],
    ['10-12:9091-9093', [':11']],
    ['10-12:9092', [':10']],
    ['1:9092/udp', []],
    [{ target: 9092, published: '1', host_ip: '::1' }, ['::1:1']],
  ])('publishes %j', (port, expected) => {
    const published = findPublished(load(only({ ports: [port] })).a.ports, 9092)
    expect(published.map((each) => `${each.hostIp ?? ''}:${each.port}`)).toEqual(expected)
  })

  it('splits a command as Compose does', () => {
    const { a } = load(only({ command: `sh -c 'a "b"'\n"c \\"d\\"" e\\ f "" && g` }))
    expect(a.command).toEqual(['sh', '-c', 'a "b"', 'c "d"', 'e f', ''])
  })

  it('knows the names of a service', () => {
    const a = {
      hostname: 'H',
      container_name: 'c',
      networks: { n: { aliases: ['x'], ipv4_address: '10.0.0.2' } },
    }
    const { names } = load({ 'compose.yaml': { services: { a, b: { links: ['a:l'] } } } }).a
    expect(names).toEqual(expect.arrayContaining(['a', 'h', 'c', 'x', '10.0.0.2', 'l', 'shop-a-1']))
  })

  it.each<[Options, string]>([
    [{}, 'ab'],
    [{ profiles: ['p'] }, 'abc'],
    [{ env: { COMPOSE_PROFILES: 'p,q' } }, 'abcd'],
    [{ services: ['up', 'c'] }, 'bc'],
    [{ profiles: ['*'], skip: ['b'] }, 'acd'],
  ])('selects with %j', (options, expected) => {
    const services = {
      a: {},
      b: {},
      c: { profiles: ['p'], depends_on: ['b'] },
      d: { profiles: ['q'] },
    }
    const all = load({ 'compose.yaml': { services } }, options).services
    expect(all.flatMap(({ name, exclusion }) => (exclusion ? [] : name)).join('')).toBe(expected)
  })
})

const doubling = Array.from({ length: 40 }, () => 'A=$A$A').join('\n')
const includes = Array.from({ length: 20 }, (_, i) => [
  `f${i}`,
  { include: [`f${i + 1}`, `f${i + 1}`] },
])

it.each<[string, ProjectFiles, RegExp, Options?]>([
  ['a missing file', {}, /cannot read .*none\.yaml/, { files: ['none.yaml'] }],
  ['a list', { 'compose.yaml': '- a' }, /compose\.yaml: expected a mapping, found a list/],
  ['a misplaced service', { 'compose.yaml': 'services:\na: {}' }, /a: unknown top-level key/],
  ['a misspelled attribute', only({ enviroment: {} }), /did you mean "environment"/],
  ['a mapping in a list', only({ environment: [{ A: 1 }] }), /environment\[0\]: expected a string/],
  ['a bad port', only({ ports: ['70000:1'] }), /services\.a\.ports\[0\]: expected a port/],
  ['unequal ranges', only({ ports: ['1-2:1-3'] }), /ranges differ/],
  [
    'a required variable',
    only({ image: '${A:?set it}' }),
    /a\.image: the variable A is required\. set it/,
  ],
  ['an open brace', only({ image: '${A:-' }), /invalid variable reference/],
  ['an open quote', { ...only({}), '.env': '\nA="secret' }, /\.env:2: the quote is never closed$/],
  ['exponential variables', { ...only({}), '.env': `A=x\n${doubling}` }, /exceeds 1 MiB/],
  ['an extends cycle', only({ extends: 'a' }), /extends itself/],
  ['an include cycle', { 'compose.yaml': { include: ['compose.yaml'] } }, /includes itself/],
  [
    'exponential includes',
    { ...Object.fromEntries(includes), f20: {} },
    /at most 100 files/,
    { files: ['f0'] },
  ],
  ['an undefined secret', only({ secrets: ['s'] }), /"s" is not defined/],
  ['an unknown service', only({}), /no service "b"/, { services: ['b'] }],
])('rejects %s', (_, files, message, options) => {
  expect(() => load(files, options)).toThrow(message)
})
