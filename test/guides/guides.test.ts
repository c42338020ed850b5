// Goal: whatever a guide shows as code works as it stands. Method: each page gets an empty folder in which Kafkette is installed. Blocks that
// name a file are written there, and those that are tests are run by the runner that they import; `sh` blocks are run in their order; each
// other `ts` block runs by itself, after the lines of the comment `<!-- blocks begin with ... -->` before it, which readers do not see.
import { spawnSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'
import { codeBlocks, type CodeBlock } from '../../tools/markdown-code.ts'
import { GuideFolder } from '../support/guide-folder.ts'
import { PATIENCE_MS } from '../support/eventually.ts'

const GUIDES = new URL('../../docs/guides/', import.meta.url)
const IMPORT = /^import [^]*? from '.*'\n/gm
const BEGINNING = /<!-- blocks begin with\n([^]*?)-->/g
/** What a page may show besides code: output, and the parts of files that have no runner. */
const SHOWN = ['text', 'json']
const CODE = ['ts', 'js', 'sh', 'python', 'java', 'properties', 'dockerfile', 'yaml']
/** What a page with this word in it cannot do without. */
const NEEDED = [
  {
    word: 'from confluent_kafka import',
    check: 'python -c "import confluent_kafka"',
    missing: 'confluent-kafka is missing: pip install confluent-kafka',
  },
  { word: '\ndocker ', check: 'docker info', missing: 'no Docker engine runs' },
]
const LIMIT_MS = 300_000

describe.each(readdirSync(GUIDES))('docs/guides/%s', (name) => {
  const page = readFileSync(new URL(name, GUIDES), 'utf8')
  const blocks = codeBlocks(page)

  it('says of each block what it is', () => {
    const unknown = blocks.filter(({ language }) => ![...SHOWN, ...CODE].includes(language))
    expect(unknown.map(({ line, language }) => `line ${line}: "${language}"`)).toEqual([])
  })

  it('works as it stands', { timeout: LIMIT_MS }, async ({ skip }) => {
    for (const { word, check, missing } of NEEDED) {
      const isMissing = page.includes(word) && spawnSync('bash', ['-c', check]).status !== 0
      skip(isMissing, missing)
    }
    using folder = new GuideFolder()
    for (const { file, text } of blocks) if (file !== null) folder.write(file, text)
    folder.write('fragments.test.ts', fragments(page, blocks))
    for (const [command, ...args] of [...testRuns(blocks), ...shellRuns(blocks)]) {
      const { code, output } = await folder.run(command, ...args)
      expect(code, `${[command, ...args].join(' ')}\n${output}`).toBe(0)
    }
  })
})

it(
  'the code of all guides and of the README has the right types',
  { timeout: LIMIT_MS },
  async () => {
    using folder = new GuideFolder()
    for (const path of [...readdirSync(GUIDES), '../../README.md']) {
      const page = readFileSync(new URL(path, GUIDES), 'utf8')
      const blocks = codeBlocks(page)
      const name = path.replace(/^.*\/|\.md$/g, '')
      const files = blocks.filter(({ file }) => file?.endsWith('.ts'))
      for (const { file, text } of files) folder.write(`${name}/${file ?? ''}`, text)
      folder.write(`${name}/fragments.test.ts`, fragments(page, blocks))
    }
    const extended = fileURLToPath(new URL('../../tsconfig.json', import.meta.url))
    const compilerOptions = { noUnusedLocals: false }
    folder.write(
      'tsconfig.json',
      JSON.stringify({ extends: extended, compilerOptions, include: ['*/*.ts'] }),
    )
    const { output } = await folder.run('tsc', '-p', '.')
    expect(output).toBe('')
  },
)

type Run = readonly [string, ...string[]]

/** Those that no command of the page runs. */
function testRuns(blocks: readonly CodeBlock[]): readonly Run[] {
  const commands = shellRuns(blocks).flat().join('\n')
  const tests = blocks.filter(
    ({ file }) => file !== null && /\.test\.[jt]s$/.test(file) && !commands.includes(file),
  )
  const ofVitest = tests.filter(({ text }) => text.includes("from 'vitest'"))
  const ofNode = tests.filter((test) => !ofVitest.includes(test))
  const files = (of: readonly CodeBlock[]): string[] => of.map(({ file }) => file ?? '')
  const runs: Run[] = [
    ['node', '--test', '--test-force-exit', 'fragments.test.ts', ...files(ofNode)],
  ]
  if (ofVitest.length > 0)
    runs.push(['vitest', 'run', `--testTimeout=${PATIENCE_MS}`, ...files(ofVitest)])
  return runs
}

function shellRuns(blocks: readonly CodeBlock[]): readonly Run[] {
  return blocks
    .filter(({ language, file }) => language === 'sh' && file === null)
    .map(({ text }) => ['bash', '-e', '-c', text])
}

/** A file with a test for each block that is a part of one. */
function fragments(page: string, blocks: readonly CodeBlock[]): string {
  const imports = new Set(["import { test } from 'node:test'\n"])
  const withoutImports = (code: string): string =>
    code.replace(IMPORT, (line) => {
      imports.add(line)
      return ''
    })
  const tests = blocks
    .filter(({ language, file }) => language === 'ts' && file === null)
    .map(({ line, text }) => {
      const before = page.split('\n').slice(0, line).join('\n')
      const beginning = [...before.matchAll(BEGINNING)].at(-1)?.[1] ?? ''
      return `test('line ${line}', async () => {\n${withoutImports(beginning)}{\n${withoutImports(text)}}\n})\n`
    })
  return [...imports, ...tests].join('')
}
