import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { findContributorPage } from '../../../cli/docs/contributor-pages.ts'
import { findPassage, formatPassage, listPages } from '../../../cli/docs/manual.ts'
import { replaceLinks } from '../../../cli/docs/markdown.ts'
import { MOVED_PAGES } from '../../../cli/docs/moved-pages.ts'
import { searchPages } from '../../../cli/docs/search.ts'
import { manifest, ROOT } from '../../../tools/build/manifest.ts'
import { linksOf } from '../../support/markdown-links.ts'
import { kafkette } from '../../support/process/cli-process.ts'
import { runKafkette } from '../../support/process/command-run.ts'

const print = (link: string) => formatPassage(findPassage(link))

function placeOf(link: string) {
  const { page, sections } = findPassage(link)
  const { level, anchor } = sections[0]!
  return level > 1 ? `${page.name}#${anchor}` : page.name
}

describe('the manual', () => {
  it.each([
    ['', 'docs/README.md'],
    ['tutorial', 'docs/guides/tutorial.md'],
    ['Request Faults', 'docs/reference/fault-injection.md'],
    ['../reference/security.md', 'docs/reference/security.md'],
    ['docs\\guides\\checks.md', 'docs/reference/fault-injection.md'],
    ['node_modules/kafkette/docs/guides/chaos.md', 'docs/guides/chaos.md'],
    ['security', 'docs/reference/security.md'],
    ['settings', 'docs/reference/settings.md'],
    ['reference/', 'docs/reference/README.md'],
    ['api', 'docs/reference/api/README.md'],
    ['examples', 'examples/README.md'],
    ['readme', 'README.md'],
  ])('resolves "%s" to %s', (name, file) => {
    expect(findPassage(name).page.file).toBe(join(ROOT, file))
  })

  it('opens every page by its listed name, and every link of the index', () => {
    for (const page of listPages()) expect(findPassage(page.name).page).toEqual(page)
    for (const { shown, target } of linksOf(ROOT, 'docs/README.md')) {
      const [, link] = /\(([^)#]*)/.exec(shown)!
      expect(findPassage(link!).page.file).toBe(join(ROOT, target))
    }
  })

  it('opens every page of 0.2.0 by its full and short name', () => {
    const lines = readFileSync(join(ROOT, 'test/compatibility/page-names.txt'), 'utf8')
      .trim()
      .split('\n')
    expect(lines.length).toBeGreaterThan(150)

    for (const line of lines) {
      const [names, place] = line.split(' -> ')
      for (const name of names!.split(' ')) expect([name, placeOf(name)]).toEqual([name, place])
    }
  })

  it('moves pages only to places that exist', () => {
    for (const place of MOVED_PAGES.values()) expect(placeOf(place)).toBe(place)
  })

  it.each([
    ['guides/test-fixture.md#reset-a-cluster', 'reference/fixture#reset-a-cluster'],
    ['protobuf#limits', 'reference/schema-registry#limits-protobuf'],
    ['reference/chaos#faults', 'reference/chaos-faults#kinds'],
    ['reference/chaos#limits', 'reference/chaos#limits-applications'],
    ['control-api#from-a-shell', 'guides/other-languages#any-other-language'],
  ])('follows the section %s to %s', (link, place) => {
    expect(placeOf(link)).toBe(place)
  })

  it('knows where a clone has each page that the package omits', () => {
    const omitted = manifest.files
      .filter((entry) => entry.startsWith('!'))
      .map((entry) => entry.slice(1))

    for (const { name, file } of listPages()) {
      const path = [...omitted, 'CONTRIBUTING.md'].find((each) => file.startsWith(join(ROOT, each)))
      expect([name, findContributorPage(name)]).toEqual([name, path ?? null])
    }
  })

  it('prints a link as its text and the name of its page, and leaves code alone', () => {
    expect(print('tutorial')).toContain('runners <reference/fixture#use-it-with-a-test-runner>')
    expect(listPages().filter(({ name }) => /\]\((#|http|\S+\.md)/.test(print(name)))).toEqual([])

    const code = '`a[0](b)`\n```js\nc[1](d)\n```\n'
    expect(replaceLinks(`${code}[two\nlines](e.md)`, (label) => label)).toBe(`${code}two\nlines`)
  })

  it.each([
    ['consumer lag', 'reference/lag-monitor'],
    ['dead letter', 'reference/connect#dead-letter-queues'],
    ['spring boot', 'reference/bindings#spring-boot'],
    ['avro compatibility', 'reference/schema-registry#compatibility-avro'],
  ])('ranks the section about "%s" first', (words, place) => {
    expect(searchPages(words).matches[0]?.split(': ')[0]).toBe(place)
  })

  it.each(['../package.json', 'constructor', '.*', 'faults.md.md'])('rejects "%s"', (name) => {
    expect(() => findPassage(name)).toThrow(`Unknown page "${name}"`)
  })

  it.each([
    ['startCluster', '"reference/api/kafkette#startcluster"'],
    ['get-offsets', '"reference/cli#get-offsets"'],
    ['decisions/0029', '"decisions/0029-sendfile"'],
  ])('suggests a section or a longer name for "%s"', (name, suggestion) => {
    expect(() => findPassage(name)).toThrow(`did you mean ${suggestion}`)
  })

  it('finds the closest line for a pasted message', () => {
    expect(
      searchPages('client "shop" keeps requesting the topic "ordrs", which does not exist'),
    ).toEqual({
      isExact: false,
      matches: expect.arrayContaining([expect.stringMatching(/^troubleshooting#a-test-hangs/)]),
    })
  })

  it('prints a section with its subsections, and takes no comment in code for a heading', () => {
    const text = print('reference/bench#Throughput and latency')
    expect(text).toMatch(/^## Throughput and latency\n[^]*### Suites[^]*# One case per line\nsmall/)
    expect(text).not.toContain('## Method')
    expect(() => print('reference/bench#suite')).toThrow(
      'no section "suite" (did you mean "suites"?)',
    )
  })

  it('searches for literal words in any order and case', () => {
    expect(searchPages('UNIQUE  k.topic(options)').matches).toEqual([
      expect.stringMatching(/^reference\/fixture#start-a-cluster: .*with a unique name/),
    ])
    expect(() => searchPages(' ')).toThrow('at least one word')
  })
})

describe('kafkette docs', () => {
  it('prints the index', async () => {
    const stdout = `${print('index')}\n`
    expect(await kafkette('docs').end()).toMatchObject({ code: 0, stdout, stderr: '' })
  })

  it.each([
    ['control-api#token', 0, /^### Token/, /See also: reference\/control-api\n$/],
    ['--list', 0, /^guides\/tutorial +Tutorial/m, /^$/],
    ['--path checks', 0, /docs\/reference\/fault-injection\.md\n$/, /^$/],
    ['--search zzz yyy', 1, /^$/, /has all of these words\n$/],
    ['tutoral', 2, /^$/, /^kafkette: Unknown page "tutoral" \(did you mean "tutorial"\?\).*\n$/],
    ['checks --search loss', 2, /^$/, /take no page name/],
  ])('handles %s', async (line, exitCode, output, errors) => {
    const { code, stdout, stderr } = await runKafkette('docs', ...line.split(' '))
    expect(stdout).toMatch(output)
    expect(stderr).toMatch(errors)
    expect(code).toBe(exitCode)
  })
})
