/**
 * A request to a Connect worker. In a body, `{d}` is the worker's directory and `{t}` its topic.
 */
export interface Call {
  readonly method: string
  readonly path: string
  /** Sent as JSON, unless it is undefined. */
  readonly body?: unknown
  /** Sent verbatim. */
  readonly text?: string
  readonly headers?: Readonly<Record<string, string>>
  /** The call is repeated until the response contains this text. */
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

export const until = (path: string, text: string): Call => ({ method: 'GET', path, until: text })

export const post = (path: string, body?: unknown): Call => ({ method: 'POST', path, body })
export const put = (path: string, body?: unknown): Call => ({ method: 'PUT', path, body })
export const patch = (path: string, body?: unknown): Call => ({ method: 'PATCH', path, body })
export const remove = (path: string): Call => ({ method: 'DELETE', path })

/** Sends a verbatim body, which may be invalid JSON. */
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

/** Polls the status until the connector and its tasks are in these states. */
export function settled(name: string, connector: string, tasks: readonly string[] = []): Call {
  return {
    ...get(`/connectors/${name}/status`),
    until: `@states ${[connector, ...tasks].join(' ')}`,
  }
}
