// The building blocks from which each handler declares its `authorization`.
import { CLUSTER_RESOURCE, type OperationName } from '../../../src/base/acl.ts'
import { ErrorCode } from '../../../src/wire/error-codes.ts'
import type { ApiName, RequestOf, ResponseOf } from '../../../src/wire/request.ts'
import type { Input } from '../../../src/wire/schema.ts'
import type { ApiHandler, Authorization, GuardedCall, RequestContext } from '../request-context.ts'
import { authorize, DENIED, type GuardedType } from './access.ts'
import { denialResponse } from './denial-response.ts'

type ListKey<T> = { [Key in keyof T]: T[Key] extends readonly unknown[] ? Key : never }[keyof T]
type Entry<List> = List extends readonly (infer Element)[] ? Element : never

/** Puts a handler behind its rule. Only nodes that have an authorizer run the rule. */
export function withAuthorization<Req, Res>(handler: ApiHandler<Req, Res>): ApiHandler<Req, Res> {
  const { api, authorization } = handler
  const { guard } = authorization
  if (guard === null) return handler
  return {
    ...handler,
    handle(context, request, respond) {
      if (context.services.authorizer === null) return handler.handle(context, request, respond)
      const next: GuardedCall<Req, Res>['next'] = (rest, done) =>
        handler.handle(context, rest, done)
      guard({ api, context, request, respond, next })
    },
  }
}

/** For APIs that Kafka serves to every client that may connect. */
export const UNRESTRICTED = { needs: 'nothing', guard: null } as const

/**
 * For a handler that calls `authorize` itself, because it takes resources from a session or from
 * the metadata rather than from the request alone.
 */
export function checkedByHandler(needs: string): { needs: string; guard: null } {
  return { needs, guard: null }
}

/** The choice of `depending` for requests that the handler checks. */
export const IN_HANDLER = checkedByHandler('')

/** Fails the entire request unless the operation is allowed on the resource that it names. */
function onResource<Req, Res>(
  operation: OperationName,
  type: GuardedType,
  nameOf: (request: Req) => string,
): Authorization<Req, Res> {
  return {
    needs: `${operation} on the ${type.toLowerCase().replace('_id', ' ID')}`,
    guard: (call) => {
      const { context, request, respond, next } = call
      if (authorize(context, operation, type, nameOf(request))) next(request, respond)
      else respond(denialResponse(call, DENIED[type], operation))
    },
  }
}

export function onCluster<Req, Res>(operation: OperationName): Authorization<Req, Res> {
  return onResource(operation, 'CLUSTER', () => CLUSTER_RESOURCE)
}

export function onGroup<Req extends { groupId: string }, Res>(
  operation: OperationName,
): Authorization<Req, Res> {
  return onResource(operation, 'GROUP', ({ groupId }) => groupId)
}

/** For ShareFetch and ShareAcknowledge, in which the group ID can be null. */
export function onShareGroup<Req extends { groupId: string | null }, Res>(): Authorization<
  Req,
  Res
> {
  const rule = onResource<Req, Res>('READ', 'GROUP', ({ groupId }) => groupId ?? '')
  return unlessInvalid(({ groupId }) => (groupId === null ? ErrorCode.INVALID_REQUEST : null), rule)
}

/** For a check that Kafka makes before authorization. `validate` returns a top-level error. */
export function unlessInvalid<Req, Res>(
  validate: (request: Req, version: number) => ErrorCode | null,
  rule: Authorization<Req, Res>,
): Authorization<Req, Res> {
  return depending(rule.needs, ({ apiVersion }, request) => {
    const errorCode = validate(request, apiVersion)
    if (errorCode === null) return rule
    return { needs: '', guard: ({ respond }) => respond({ errorCode } as Input<Res>) }
  })
}

export function onTransaction<Req extends { transactionalId: string }, Res>(): Authorization<
  Req,
  Res
> {
  return onResource('WRITE', 'TRANSACTIONAL_ID', ({ transactionalId }) => transactionalId)
}

/** Applies the rules in order. */
export function allOf<Req, Res>(...rules: Authorization<Req, Res>[]): Authorization<Req, Res> {
  const apply = (index: number, call: GuardedCall<Req, Res>): void => {
    const rule = rules[index]
    if (rule === undefined) return call.next(call.request, call.respond)
    if (rule.guard === null) return apply(index + 1, call)
    rule.guard({
      ...call,
      next: (request, respond) => apply(index + 1, { ...call, request, respond }),
    })
  }
  return { needs: rules.map(({ needs }) => needs).join('; '), guard: (call) => apply(0, call) }
}

/** Chooses a rule for each request. */
export function depending<Req, Res>(
  needs: string,
  choose: (context: RequestContext, request: Req) => Authorization<Req, Res>,
): Authorization<Req, Res> {
  return {
    needs,
    guard: (call) => {
      const { guard } = choose(call.context, call.request)
      if (guard === null) call.next(call.request, call.respond)
      else guard(call)
    },
  }
}

/** For a request that brokers always forward. The controller checks the original principal. */
export function atController<Req, Res>(rule: Authorization<Req, Res>): Authorization<Req, Res> {
  return depending(rule.needs, ({ listener }) => (listener === 'controller' ? rule : UNRESTRICTED))
}

export interface PerEntry<Req, Res, From extends keyof Req, To extends keyof Res> {
  readonly needs: string
  /** The list of the request whose entries are authorized one by one. */
  readonly from: From
  /** The list of the response that has a result for each entry. */
  readonly to: To
  /** Returns the result of an entry that is denied, or null. */
  readonly deny: (context: RequestContext, entry: Entry<Req[From]>) => Input<Entry<Res[To]>> | null
  /** Where Kafka lists denied entries. `in-place` needs one result per entry. Default: `last`. */
  readonly order?: 'first' | 'last' | 'in-place'
  /** Combines the results of denied entries, for APIs that treat repeated entries specially. */
  readonly combine?: (denied: Input<Entry<Res[To]>>[]) => Input<Entry<Res[To]>>[]
  /** The handler runs even if every entry is denied, and its top-level error replaces all results. */
  readonly hasTopLevelError?: boolean
}

/** Removes denied entries from the request, and adds their results to the response. */
export function perEntry<
  Name extends ApiName,
  From extends ListKey<RequestOf<Name>>,
  To extends ListKey<ResponseOf<Name>>,
>(
  _api: Name,
  {
    needs,
    from,
    to,
    deny,
    order = 'last',
    combine,
    hasTopLevelError = false,
  }: PerEntry<RequestOf<Name>, ResponseOf<Name>, From, To>,
): Authorization<RequestOf<Name>, ResponseOf<Name>> {
  type Req = RequestOf<Name>
  type Res = ResponseOf<Name>
  const guard = ({ context, request, respond, next }: GuardedCall<Req, Res>): void => {
    const entries = request[from] as readonly Entry<Req[From]>[]
    const denials = entries.map((entry) => deny(context, entry))
    const found = denials.filter((denial) => denial !== null)
    if (found.length === 0) return next(request, respond)
    const denied = combine?.(found) ?? found
    const allowed = entries.filter((_, index) => denials[index] === null)
    if (allowed.length === 0 && !hasTopLevelError) return respond({ [to]: denied } as Input<Res>)
    next({ ...(request as Req & object), [from]: allowed }, (response) => {
      if (response === null || response === 'close') return respond(response)
      const { errorCode = ErrorCode.NONE } = response as { errorCode?: number }
      if (hasTopLevelError && errorCode !== ErrorCode.NONE) return respond(response)
      const results = [...(((response as Res)[to] ?? []) as readonly unknown[])]
      const merged =
        order === 'in-place' && results.length === allowed.length
          ? denials.map((denial) => denial ?? results.shift())
          : order === 'first'
            ? [...denied, ...results]
            : [...results, ...denied]
      respond({ ...response, [to]: merged })
    })
  }
  return { needs, guard }
}

/** Rewrites the response, to remove what the client may not see. */
export function filtering<Req, Res>(
  needs: string,
  filter: (context: RequestContext, response: Input<Res>, request: Req) => Input<Res>,
): Authorization<Req, Res> {
  return {
    needs,
    guard: ({ context, request, respond, next }) => {
      next(request, (response) => {
        const hasBody = response !== null && response !== 'close'
        respond(hasBody ? filter(context, response, request) : response)
      })
    },
  }
}
