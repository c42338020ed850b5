// Runs the examples of the manual, each in its own project. A code block belongs to the example that
// the closest preceding `<!-- example: NAME -->` comment names, and is not run if that is `none`.
// Without a comment, a guide is an example of its own name, and a reference page is not run. An
// example can begin in a guide and continue in the reference.
//
// Blocks that name a file are written to the project, and test files are run by the runner that they
// import. `sh` blocks run in order. Every other `ts` block becomes a test that starts with the closest
// preceding `<!-- blocks begin with ... -->` comment.
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { ROOT } from '../../../tools/build/manifest.ts'
import { codeBlocks } from '../../../tools/markdown-code.ts'
import { PATIENCE_MS } from '../../support/eventually.ts'
import { UserProject } from './user-project.ts'

const IMPORT = /^import [^]*? from '.*'\n/gm
const PRELUDE = /<!-- blocks begin with\n([^]*?)-->/g
const EXAMPLE = /<!-- example: (\S+) -->/g
const NOT_RUN = 'none'
const FRAGMENTS = 'fragments.test.mts'

const BLOCKS = [
  ...listPages('docs/guides/*.md').flatMap((path) => readBlocks(path, basename(path, '.md'))),
  ...listPages('docs/reference/**/*.md').flatMap((path) => readBlocks(path, NOT_RUN)),
].filter(
  ({ example, language, file }) => example !== NOT_RUN && (language !== 'text' || file !== null),
)

export const JAVA_WORKER_EXAMPLE = 'connect-java'
export const CONFLUENT_EXAMPLE = 'confluent'
export const README = toExample('readme', readBlocks('README.md', 'readme'))
export const EXAMPLES = [...new Set(BLOCKS.map(({ example }) => example))].map(readExample)

export function readExample(name: string) {
  const blocks = BLOCKS.filter(({ example }) => example === name)
  if (blocks.length === 0) throw new Error(`The manual has no example "${name}"`)
  return toExample(name, blocks)
}

function listPages(pattern: string) {
  return globSync(pattern, { cwd: ROOT })
    .filter((path) => !path.includes('/api/'))
    .sort()
}

function readBlocks(path: string, defaultExample: string) {
  const text = readFileSync(join(ROOT, path), 'utf8')
  const lines = text.split('\n')

  return codeBlocks(text).map((block) => {
    const before = lines.slice(0, block.line).join('\n')
    const example = [...before.matchAll(EXAMPLE)].at(-1)
    const prelude = [...before.slice(example?.index).matchAll(PRELUDE)].at(-1)
    return {
      ...block,
      place: `${path}:${block.line}`,
      example: example?.[1] ?? defaultExample,
      prelude: prelude?.[1] ?? '',
    }
  })
}

function toExample(name: string, blocks: ReturnType<typeof readBlocks>) {
  return {
    name,
    blocks,
    scripts: blocks
      .filter(({ language, file }) => language === 'sh' && file === null)
      .map((block) => block.text),
    needsPython: blocks.some(({ language }) => language === 'python'),
  }
}

type Example = ReturnType<typeof toExample>

export function writeFiles(example: Example, project: UserProject, directory = '.') {
  for (const { file, text } of example.blocks) {
    if (file !== null) project.write(join(directory, file), text)
  }
  project.write(join(directory, FRAGMENTS), fragmentTests(example))
}

/** Rejects if any of the example's tests or scripts fails. */
export async function runExample(example: Example, prepared?: UserProject) {
  const project = prepared ?? (await UserProject.shared())
  writeFiles(example, project)
  const tests = example.blocks.filter(
    ({ file }) =>
      /\.test\.m?[jt]s$/.test(file ?? '') &&
      !example.scripts.some((script) => script.includes(file!)),
  )
  const filesFor = (isVitest: boolean) =>
    tests
      .filter(({ text }) => /from '(kafkette\/)?vitest'/.test(text) === isVitest)
      .map(({ file }) => file)
      .join(' ')
  await project.run(`node --test --test-force-exit ${FRAGMENTS} ${filesFor(false)}`)
  if (filesFor(true) !== '') {
    await project.run(`vitest run --testTimeout=${PATIENCE_MS} ${filesFor(true)}`)
  }
  for (const script of example.scripts) {
    const runsInClone = /^npm run (scenario|sim)\b/.test(script)
    await project.run(runsInClone ? `cd '${ROOT}'\n${script}` : script)
  }
}

function fragmentTests(example: Example) {
  const imports = new Set([
    "import assert from 'node:assert/strict'\n",
    "import { test } from 'node:test'\n",
  ])
  const hoistImports = (code: string) =>
    code.replace(IMPORT, (line) => {
      imports.add(line)
      return ''
    })
  const tests = example.blocks
    .filter(({ language, file }) => language === 'ts' && file === null)
    .map(({ place, prelude, text }) => {
      return `test('${place}', async (t) => {\n${hoistImports(prelude)}{\n${hoistImports(text)}}\n})\n`
    })
  return [...imports, ...tests].join('')
}
