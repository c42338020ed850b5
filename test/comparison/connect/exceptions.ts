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
  { call: 'GET //', why: 'Jetty refuses a path with an empty part, with a page of HTML' },
  { call: 'GET /connectors/a%2Fb/status', why: 'Jetty refuses a slash in a name, with HTML' },
  { call: 'POST /connectors {"name":"x"', why: MALFORMED },
  { call: 'POST /connectors {"name":}', why: MALFORMED },
  { call: 'POST /connectors name=x', why: MALFORMED },
  { call: 'POST /connectors {}{}', why: MALFORMED },
  {
    call: 'POST /connectors/none/restart',
    why: 'a bug of the standalone worker: it goes on after its 404 and ends in a NullPointerException',
    only: 'standalone',
  },
  {
    call: 'DELETE /connectors/x',
    why: 'a connector whose settings it cannot read is made in Java, though the answer is an error; here it is not',
    only: 'standalone',
  },
  {
    call: 'GET /admin/loggers/root',
    why: 'the level before any change: in Java that of its logging file',
  },
  {
    call: 'GET /connector-plugins/InsertField$Value/config',
    why: 'nested classes have a short name here; in Java only the full one',
  },
  {
    call: 'PUT /connector-plugins/FileStreamSource/config/validate {"connector.class":"FileStreamSource","name":"v","topic":"t","file":"f","key.converter":"org.apache.kafka.connect.storage.Converter"}',
    why: 'Java knows its own interfaces, and says that they are abstract',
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
