import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { findPages, listPages, readPage, searchPages } from '../../cli/docs/manual.ts'
import { ROOT } from '../../tools/build/manifest.ts'
import { linksOf } from '../support/markdown-links.ts'
import { kafkette } from '../support/process/cli-process.ts'

describe('the manual', () => {
  it.each([
    ['', 'docs/README.md'],
    ['tutorial', 'docs/guides/tutorial.md'],
    ['Request Faults', 'docs/guides/request-faults.md'],
    ['../reference/security.md', 'docs/reference/security.md'],
    ['docs\\guides\\checks.md', 'docs/guides/checks.md'],
    ['node_modules/kafkette/docs/guides/chaos.md', 'docs/guides/chaos.md'],
    ['security', 'docs/guides/security.md'],
    ['settings', 'docs/reference/settings.md'],
    ['reference/', 'docs/reference/README.md'],
    ['api', 'docs/reference/api/README.md'],
    ['examples', 'examples/README.md'],
    ['readme', 'README.md'],
  ])('resolves "%s" to %s', (name, file) => {
    expect(findPages(name)[0].file).toBe(join(ROOT, file))
  })

  it('opens every page by its listed name, and every link of the index', () => {
    for (const page of listPages()) expect(findPages(page.name)[0]).toEqual(page)
    for (const { shown, target } of linksOf(ROOT, 'docs/README.md')) {
      const [, link] = /\(([^)#]*)/.exec(shown)!
      expect(findPages(link!)[0].file).toBe(join(ROOT, target))
    }
  })

  it.each(['../package.json', 'constructor', '.*', 'faults.md.md'])('rejects "%s"', (name) => {
    expect(() => findPages(name)).toThrow(`Unknown page "${name}"`)
  })

  it.each([
    ['startCluster', '"reference/api/kafkette#startcluster"'],
    ['get-offsets', '"reference/cli#get-offsets"'],
    ['decisions/0029', '"decisions/0029-sendfile"'],
  ])('suggests a section or a longer name for "%s"', (name, suggestion) => {
    expect(() => findPages(name)).toThrow(`did you mean ${suggestion}`)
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
    const [page] = findPages('reference/bench')
    const text = readPage(page, 'Throughput and latency')
    expect(text).toMatch(/^## Throughput and latency\n[^]*### Suites[^]*# One case per line\nsmall/)
    expect(text).not.toContain('## Method')
    expect(() => readPage(page, 'suite')).toThrow('no section "suite" (did you mean "suites"?)')
  })

  it('searches for literal words in any order and case', () => {
    expect(searchPages('UNIQUE  k.topic(options)').matches).toEqual([
      expect.stringMatching(/^guides\/test-fixture#start-a-cluster: .*with a unique name/),
    ])
    expect(() => searchPages(' ')).toThrow('at least one word')
  })
})

describe.concurrent('kafkette docs', () => {
  it('prints the index', async () => {
    const stdout = readFileSync(join(ROOT, 'docs/README.md'), 'utf8')
    expect(await kafkette('docs').end()).toMatchObject({ code: 0, stdout, stderr: '' })
  })

  it.each([
    ['security#why-was-it-denied', 0, /^### Why was it denied/, /See also: reference\/security\n$/],
    ['--list', 0, /^guides\/tutorial +Tutorial/m, /^$/],
    ['--path checks', 0, /docs\/guides\/checks\.md\n$/, /^$/],
    ['--search zzz yyy', 1, /^$/, /has all of these words\n$/],
    ['tutoral', 2, /^$/, /^kafkette: Unknown page "tutoral" \(did you mean "tutorial"\?\).*\n$/],
    ['checks --search loss', 2, /^$/, /take no page name/],
  ])('handles %s', async (line, exitCode, output, errors) => {
    const { code, stdout, stderr } = await kafkette('docs', ...line.split(' ')).end()
    expect(stdout).toMatch(output)
    expect(stderr).toMatch(errors)
    expect(code).toBe(exitCode)
  })
})
