const MAX_WORDS = 300

/** Checks that the changelog has an entry for `version`, and that every entry is short. */
export function findChangelogProblems(changelog: string, version: string): readonly string[] {
  const entries = changelog.split(/^## /m).slice(1).map(parseEntry)
  const problems = entries
    .filter(({ words }) => words > MAX_WORDS)
    .map(
      ({ title, words }) => `CHANGELOG.md gives ${title} ${words} words; the limit is ${MAX_WORDS}`,
    )

  if (!entries.some(({ title, words }) => title === version && words > 0)) {
    problems.push(`CHANGELOG.md does not describe ${version}; add a section "## ${version}"`)
  }
  return problems
}

function parseEntry(entry: string): { readonly title: string; readonly words: number } {
  const [title = '', ...lines] = entry.split(/\r?\n/)
  return { title, words: lines.join(' ').match(/\S+/g)?.length ?? 0 }
}
