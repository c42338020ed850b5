/** One request to a Connect worker. `{d}` in a body stands for a directory of the worker's own, `{t}` for a topic. */
export interface Call {
  readonly method: string
  readonly path: string
  /** Sent as JSON; undefined: no body. */
  readonly body?: unknown
  /** Sent as it is. */
  readonly text?: string
  readonly headers?: Readonly<Record<string, string>>
  /** The call is repeated until the answer has this text. */
  readonly until?: string
  /** Apache Kafka can keep a response with this text forever. Ours must still reach `until`. */
  readonly staleInKafka?: string
  /** Standalone workers are not sent this call. */
  readonly isDistributedOnly?: boolean
}

export const get = (path: string, headers?: Call['headers']): Call => ({
  method: 'GET',
  path,
  headers,
})

/** Asks until the answer has this text. */
export const until = (path: string, text: string): Call => ({ method: 'GET', path, until: text })

export const post = (path: string, body?: unknown): Call => ({ method: 'POST', path, body })
export const put = (path: string, body?: unknown): Call => ({ method: 'PUT', path, body })
export const patch = (path: string, body?: unknown): Call => ({ method: 'PATCH', path, body })
export const remove = (path: string): Call => ({ method: 'DELETE', path })

/** With a body that is no JSON of ours. */
export const raw = (
  method: string,
  path: string,
  text: string,
  type = 'application/json',
): Call => ({
  method,
  path,
  text,
  headers: { 'content-type': type },
})

/** Asks for the status until the connector and all its tasks are in these states. */
export function settled(name: string, connector: string, tasks: readonly string[] = []): Call {
  return {
    ...get(`/connectors/${name}/status`),
    until: `@states ${[connector, ...tasks].join(' ')}`,
  }
}
