import Table from 'cli-table3'
import { answerOf } from './answer.ts'
import type { Report } from './report.ts'
import { headingLines, sections } from './sections.ts'
import { warningLines } from './warnings.ts'

export function textReport(report: Report): string {
  const { details, overview } = sections(report)
  const parts = [...overview, ...details].map(({ title, description, head, rows, notes }) => {
    const table = new Table({
      head: [...head],
      colAligns: head.map((_, column) => (column === 0 ? 'left' : 'right')),
      style: { head: [], border: [], compact: true },
    })
    table.push(...rows.map((row) => [...row]))
    return [title, description, table.toString(), ...notes].filter((line) => line !== '').join('\n')
  })
  return `${[textAnswer(report), headingLines(report).join('\n'), ...parts].join('\n\n')}\n`
}

export function textAnswer(report: Report): string {
  const { sentence, notes } = answerOf(report)
  return [sentence, ...warningLines(report), ...notes].join('\n\n')
}
