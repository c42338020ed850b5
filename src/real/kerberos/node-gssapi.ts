import type { ContextRequest, Gssapi, SecurityContext } from '../../ports/gssapi.ts'

/** Every network has this port, so its implementation is loaded on first use. */
const load = () => import('./gssapi-processes.ts')

export const nodeGssapi: Gssapi = {
  checkAcceptor: (login, done) =>
    void respond(
      load().then(({ checkAcceptor }) => checkAcceptor(login)),
      done,
    ),
  establish: (request, done) => void respond(contextOf(request), done),
}

async function contextOf(request: ContextRequest): Promise<SecurityContext> {
  const { establish } = await load()
  const { unwrap, ...context } = await establish(request)
  return { ...context, unwrap: (token, done) => void respond(unwrap(token), done) }
}

async function respond<T>(result: Promise<T>, done: (result: T | Error) => void): Promise<void> {
  done(await result.catch((error: Error) => error))
}
