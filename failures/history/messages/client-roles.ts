import type { ClientState } from '../traffic.ts'

const MAX_TOPICS = 12

export class ClientRoles {
  produces: readonly string[] = []
  consumes: readonly string[] = []
  acks: number | undefined

  noteProduce(topics: readonly string[], acks: number): void {
    this.produces = withTopics(this.produces, topics)
    if (topics.length > 0) this.acks = acks
  }

  noteFetch(topics: readonly string[]): void {
    this.consumes = withTopics(this.consumes, topics)
  }

  noteLeave(): void {
    this.consumes = []
  }

  toState(id: string, process: ClientState['process']): ClientState {
    const { produces, consumes, acks } = this
    return { id, process, produces, consumes, ...(acks !== undefined && { acks }) }
  }
}

function withTopics(known: readonly string[], topics: readonly string[]): readonly string[] {
  if (topics.every((topic) => known.includes(topic))) return known
  return [...new Set([...known, ...topics])].slice(-MAX_TOPICS)
}
