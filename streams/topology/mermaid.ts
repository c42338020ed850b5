import type { SubtopologyDescription } from './node-description.ts'

const SHAPES = { node: ['(', ')'], topic: ['[[', ']]'], store: ['[(', ')]'] } as const

/** Draws each sub-topology as a subgraph with its stores, and the topics between them. */
export function toMermaid(subtopologies: readonly SubtopologyDescription[]): string {
  const ids = new Map<string, string>()
  const topics: string[] = []
  const subgraphs: string[] = []
  const edges: string[] = []
  // IDs are generated, so that user text appears only in quoted labels.
  const declare = (kind: keyof typeof SHAPES, name: string): string => {
    const known = ids.get(`${kind} ${name}`)
    if (known !== undefined) return known
    const id = `${kind}${ids.size}`
    ids.set(`${kind} ${name}`, id)
    const [open, close] = SHAPES[kind]
    const line = `${id}${open}"${escapeLabel(name)}"${close}`
    if (kind === 'topic') topics.push(`  ${line}`)
    else subgraphs.push(`    ${line}`)
    return id
  }
  for (const { id, isGlobal, nodes } of subtopologies) {
    subgraphs.push(
      `  subgraph subtopology${id}["Sub-topology ${id}${isGlobal ? ' (global)' : ''}"]`,
    )
    for (const node of nodes) {
      const self = declare('node', node.name)
      if (node.kind === 'source') {
        for (const topic of node.pattern === null ? node.topics : [`/${node.pattern}/`]) {
          edges.push(`  ${declare('topic', topic)} --> ${self}`)
        }
      } else if (node.kind === 'processor') {
        for (const store of node.stores) edges.push(`  ${self} -.- ${declare('store', store)}`)
      } else if (node.topic !== null) edges.push(`  ${self} --> ${declare('topic', node.topic)}`)
      for (const next of node.successors) edges.push(`  ${self} --> ${declare('node', next)}`)
    }
    subgraphs.push('  end')
  }
  return `${['flowchart TD', ...topics, ...subgraphs, ...edges].join('\n')}\n`
}

function escapeLabel(text: string): string {
  return text.replaceAll(/[^\p{L}\p{N} ./_-]/gu, (character) => `#${character.codePointAt(0)};`)
}
