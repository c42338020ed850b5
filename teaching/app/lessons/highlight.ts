import type { CodeLanguage } from '../../model/round-code.ts'

export interface HighlightToken {
  readonly text: string
  readonly kind?: (typeof KINDS)[number]
}

const KINDS = ['comment', 'string', 'number', 'keyword'] as const
const COMMON_KEYWORDS = 'break class continue else finally for if import return try while'
const PATTERNS: Readonly<Record<CodeLanguage, RegExp>> = {
  javascript: patternOf('//', 'async await catch const false from function let new null of true'),
  python: patternOf('#', 'and as def except False from in is lambda None not or raise True with'),
  java: patternOf('//', 'catch false new null public static throw throws true var void'),
}

/** Splits one line into tokens whose texts add up to the line. */
export function highlight(line: string, language: CodeLanguage): readonly HighlightToken[] {
  const tokens: HighlightToken[] = []
  let end = 0

  for (const { 0: text, index, groups } of line.matchAll(PATTERNS[language])) {
    const kind = KINDS.find((name) => groups?.[name] !== undefined)
    tokens.push({ text: line.slice(end, index) }, { text, kind })
    end = index + text.length
  }

  return [...tokens, { text: line.slice(end) }].filter(({ text }) => text !== '')
}

function patternOf(commentStart: string, keywords: string): RegExp {
  const words = `${COMMON_KEYWORDS} ${keywords}`.replaceAll(' ', '|')
  const alternatives = [
    `(?<comment>${commentStart}.*)`,
    /(?<string>(?<quote>["'`])(?:\\.|[^\\])*?\k<quote>)/.source,
    /(?<number>\b\d[\d_.]*L?\b)/.source,
    `(?<keyword>(?<!\\.)\\b(?:${words})\\b)`,
  ]

  return new RegExp(alternatives.join('|'), 'g')
}
