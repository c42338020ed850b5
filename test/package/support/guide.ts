// Runs the code of a guide. Blocks that name a file are written to the project, and test files are
// run by the runner that they import. `sh` blocks run in order. Every other `ts` block becomes a
// test that starts with the closest preceding `<!-- blocks begin with ... -->` comment.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../../tools/build/manifest.ts'
import { codeBlocks } from '../../../tools/markdown-code.ts'
import { PATIENCE_MS } from '../../support/eventually.ts'
import { UserProject } from './user-project.ts'

const IMPORT = /^import [^]*? from '.*'\n/gm
const PRELUDE = /<!-- blocks begin with\n([^]*?)-->/g
const FRAGMENTS = 'fragments.test.mts'

export const JAVA_WORKER_GUIDE = 'docs/guides/connect-java.md'
export const GUIDES = readdirSync(join(ROOT, 'docs/guides')).map((name) =>
  readPage(`docs/guides/${name}`),
)

export function readPage(path: string) {
  const text = readFileSync(join(ROOT, path), 'utf8')
  const blocks = codeBlocks(text)
  return {
    path,
    text,
    blocks,
    scripts: blocks
      .filter(({ language, file }) => language === 'sh' && file === null)
      .map((block) => block.text),
    needsPython: blocks.some(({ language }) => language === 'python'),
  }
}

type Page = ReturnType<typeof readPage>

export function writeFiles(page: Page, project: UserProject, directory = '.') {
  for (const { file, text } of page.blocks) {
    if (file !== null) project.write(join(directory, file), text)
  }
  project.write(join(directory, FRAGMENTS), fragmentTests(page))
}

/** Rejects if any of the guide's tests or scripts fails. */
export async function runGuide(page: Page, prepared?: UserProject) {
  const project = prepared ?? (await UserProject.shared())
  writeFiles(page, project)
  const tests = page.blocks.filter(
    ({ file }) =>
      /\.test\.m?[jt]s$/.test(file ?? '') && !page.scripts.some((script) => script.includes(file!)),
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
  for (const script of page.scripts) {
    const runsInClone = /^npm run (scenario|sim)\b/.test(script)
    await project.run(runsInClone ? `cd '${ROOT}'\n${script}` : script)
  }
}

function fragmentTests(page: Page) {
  const imports = new Set([
    "import assert from 'node:assert/strict'\n",
    "import { test } from 'node:test'\n",
  ])
  const hoistImports = (code: string) =>
    code.replace(IMPORT, (line) => {
      imports.add(line)
      return ''
    })
  const tests = page.blocks
    .filter(({ language, file }) => language === 'ts' && file === null)
    .map(({ line, text }) => {
      const before = page.text.split('\n').slice(0, line).join('\n')
      const prelude = [...before.matchAll(PRELUDE)].at(-1)?.[1] ?? ''
      return `test('line ${line}', async (t) => {\n${hoistImports(prelude)}{\n${hoistImports(text)}}\n})\n`
    })
  return [...imports, ...tests].join('')
}
