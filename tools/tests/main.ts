// Runs a tier of the test suite: node tools/tests/main.ts SCRIPT [PART | PATH...] [VITEST OPTION...]
import { globSync } from 'node:fs'
import { sep } from 'node:path'
import { parseCLI, startVitest } from 'vitest/node'
import { findPart, listTestFolders } from '../parts/parts.ts'
import { LONG_TAG, mayHaveLongTests, TIERS, type Tier } from './tiers.ts'

const [script, ...args] = process.argv.slice(2)
const { filter: filters, options: parsed } = parseCLI(['vitest', 'run', ...args])
const paths = filters.flatMap((filter) => {
  const part = findPart(filter)
  return part === undefined ? [filter] : listTestFolders(part)
})

// As in vitest's own CLI, --exclude adds to the config, and FILE:LINE selects one test.
const { exclude = [], ...others } = parsed
const options = {
  ...others,
  cliExclude: exclude,
  includeTaskLocation: paths.some((path) => path.includes(':')),
}

// `npm test -- PATH` runs every test under that path, whatever its tier. A part keeps the tier.
const hasPath = filters.some((filter) => findPart(filter) === undefined)
const isEveryTier = script === 'test:all' || (script === 'test' && hasPath)

// parseCLI has already printed the help.
if (!('help' in options)) {
  const vitest = isEveryTier
    ? await startVitest(paths, { ...options, provide: { tiers: TIERS } })
    : await startTier(findTier())

  if (!vitest.shouldKeepServer()) await vitest.exit()
}

function findTier(): Tier {
  const tier = TIERS.find((each) => each.script === script)
  if (tier === undefined) {
    const known = TIERS.map((each) => each.script).join(', ')
    throw new Error(`Expected ${known} or test:all as the first argument, but found "${script}"`)
  }
  return tier
}

function startTier(tier: Tier): ReturnType<typeof startVitest> {
  const files = tier.length === 'long' && paths.length === 0 ? findFilesWithLongTests() : paths
  const tags = { short: [`!${LONG_TAG}`], long: [LONG_TAG], any: [] }[tier.length]

  return startVitest(files, {
    project: [...tier.projects],
    ...options,
    tagsFilter: [...tags, ...(options.tagsFilter ?? [])],
    provide: { tiers: [tier] },
  })
}

function findFilesWithLongTests(): string[] {
  return globSync('test/**/*.test.ts')
    .filter((file) => mayHaveLongTests(file))
    .map((file) => file.replaceAll(sep, '/'))
}
