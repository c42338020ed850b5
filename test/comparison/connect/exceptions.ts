import type { Call } from './call.ts'

export type WorkerKind = 'standalone' | 'distributed'

/** A call whose response is allowed to differ. All other responses must be equal. */
export interface Exception {
  /** The method and path, plus the start of the body if that is needed to identify the call. */
  readonly call: string
  readonly why: string
  /** Default: both. */
  readonly only?: WorkerKind
}

const MALFORMED = 'a body that is no JSON is refused in the words of another JSON library'

/** The comparison fails if an entry is no longer needed. */
export const EXCEPTIONS: readonly Exception[] = [
  { call: 'GET //', why: 'Jetty rejects an empty path segment with an HTML page' },
  {
    call: 'GET /connectors/a%2Fb/status',
    why: 'Jetty rejects a slash in a name with an HTML page',
  },
  { call: 'POST /connectors {"name":"x"', why: MALFORMED },
  { call: 'POST /connectors {"name":}', why: MALFORMED },
  { call: 'POST /connectors name=x', why: MALFORMED },
  { call: 'POST /connectors {}{}', why: MALFORMED },
  {
    call: 'POST /connectors/none/restart',
    why: 'the Java worker continues after its 404 and throws a NullPointerException',
    only: 'standalone',
  },
  {
    call: 'DELETE /connectors/x',
    why: 'only Java creates a connector with an unreadable config, despite returning an error',
    only: 'standalone',
  },
  {
    call: 'GET /admin/loggers/root',
    why: 'Java takes the initial level from its logging configuration',
  },
  {
    call: 'GET /connector-plugins/InsertField$Value/config',
    why: 'Kafkette accepts the short name of a nested class; Java requires the full name',
  },
  {
    call: 'PUT /connector-plugins/FileStreamSource/config/validate {"connector.class":"FileStreamSource","name":"v","topic":"t","file":"f","key.converter":"org.apache.kafka.connect.storage.Converter"}',
    why: 'Java resolves its own interfaces and reports that they are abstract',
  },
]

export function exceptionFor(call: Call, kind: WorkerKind): Exception | undefined {
  const text = textOf(call)
  return EXCEPTIONS.find(
    (exception) => exception.call === text && (exception.only ?? kind) === kind,
  )
}

/** Identifies a call in messages and in `EXCEPTIONS`. */
export function textOf({ method, path, body, text }: Call): string {
  const sent = text ?? (body === undefined ? '' : JSON.stringify(body))
  return `${method} ${path} ${sent}`.trim()
}
