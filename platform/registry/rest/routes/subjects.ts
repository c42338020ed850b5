import { RegistryError } from '../../client/registry-types.ts'
import { InvalidSchemaError } from '../../formats/schema-format.ts'
import type { RegistryNode } from '../../registry-node.ts'
import { deleteSubject, deleteVersion } from '../../service/deletion.ts'
import {
  findVersion,
  LATEST,
  referrersOf,
  searchContexts,
  subjectNotFound,
  versionsOf,
} from '../../service/lookups.ts'
import type { SchemaRequest } from '../../service/registration.ts'
import type { SchemaVersion } from '../../store/records.ts'
import { contextOf, qualify } from '../../store/subject-name.ts'
import { schemaRequestOf } from '../request-body.ts'
import { isListed, matchingSubjects, registrationJson, textOf, versionJson } from '../responses.ts'
import { RawText, validSubject, type RestRequest, type RegistryRoute } from '../route.ts'

export const SUBJECT_ROUTES: readonly RegistryRoute[] = [
  {
    call: 'GET /subjects',
    handle: (request, node) => {
      const isShown = (subject: string): boolean => {
        const versions = node.state.versionsOf(subject)
        const listed = versions.filter((each) => isListed(each, request))
        return listed.length >= (request.flag('deletedOnly') ? versions.length : 1)
      }
      const prefix = request.subjectIn('subjectPrefix', ':*:')
      return request.page(matchingSubjects(prefix, node).filter(isShown))
    },
  },
  {
    call: 'GET /subjects/:subject/versions',
    handle: (request, node) => {
      const subject = resolveAlias(request.subject, node)
      const includesDeleted = request.flag('deleted') || request.flag('deletedOnly')
      const versions = versionsOf(node.state, subject, includesDeleted)
      if (versions.length === 0) throw subjectNotFound(subject)
      const sign = request.flag('deletedAsNegative') ? -1 : 1
      const listed = versions.filter((each) => isListed(each, request))
      return request.page(
        listed.map(({ version, deleted }) => (deleted ? sign * version : version)),
      )
    },
  },
  {
    call: 'GET /subjects/:subject/versions/:version',
    handle: (request, node) => versionJson(requestedVersion(request, node), request, node),
  },
  {
    call: 'GET /subjects/:subject/versions/:version/schema',
    handle: async (request, node) =>
      new RawText(await textOf(requestedVersion(request, node), request, node)),
  },
  {
    call: 'GET /subjects/:subject/versions/:version/referencedby',
    handle: (request, node) => {
      const subject = resolveAlias(request.subject, node)
      const target = findVersion(node.state, subject, request.version, request.version !== LATEST)
      const listed = referrersOf(node.state, [target]).filter((each) => isListed(each, request))
      return request.page([...new Set(listed.map(({ id }) => id))].sort((a, b) => a - b))
    },
  },
  {
    call: 'GET /subjects/:subject/metadata',
    handle: (request, node) => {
      const subject = resolveAlias(request.subject, node)
      const versions = versionsOf(node.state, subject, request.flag('deleted'))
      if (versions.length === 0) throw subjectNotFound(subject)
      const values = request.query.getAll('value')
      const found = versions.findLast(({ metadata }) =>
        request.query.getAll('key').every((key, at) => metadata?.properties?.[key] === values[at]),
      )
      if (found === undefined) throw new RegistryError(40403, 'Schema not found')
      return versionJson(found, request, node)
    },
  },
  {
    call: 'POST /subjects/:subject',
    handle: async (request, node) => {
      const subject = searchContexts(node.state, resolveAlias(request.subject, node))
      const found = await node.registration.lookUp(
        subject,
        schemaOf(request),
        request.flag('deleted'),
      )
      return versionJson(found, request, node)
    },
  },
  {
    call: 'POST /subjects/:subject/versions',
    writes: true,
    withoutLeader: async (request, node) => {
      const subject = validSubject(resolveAlias(request.subject, node), 'schema')
      const registered = await node.registration.findRegistered(subject, schemaOf(request))
      return registered && registrationJson(registered, request, node)
    },
    handle: async (request, node) => {
      const { registration, store } = node
      const subject = validSubject(resolveAlias(request.subject, node), 'schema')
      const schema = schemaOf(request)
      // A known schema needs no write, so it does not wait for one or depend on the brokers.
      const known = await registration.findRegistered(subject, schema)
      if (known !== null) return registrationJson(known, request, node)
      const added = await store.write(() => registration.register(subject, schema))
      const isAmended = schema.schema === '' || (added.metadata ?? added.ruleSet) !== undefined
      return registrationJson(added, request, node, isAmended)
    },
  },
  {
    call: 'DELETE /subjects/:subject',
    writes: true,
    handle: (request, node) => {
      const subject = resolveAlias(request.subject, node)
      return node.store.write((state) => deleteSubject(state, subject, request.flag('permanent')))
    },
  },
  {
    call: 'DELETE /subjects/:subject/versions/:version',
    writes: true,
    handle: (request, node) => {
      const [subject, { version }] = [resolveAlias(request.subject, node), request]
      const isPermanent = request.flag('permanent')
      return node.store.write((state) => deleteVersion(state, subject, version, isPermanent))
    },
  },
  {
    call: 'POST /compatibility/subjects/:subject/versions',
    handle: (request, node) => {
      const subject = resolveAlias(request.subject, node)
      return testCompatibility(request, node, subject, versionsOf(node.state, subject))
    },
  },
  {
    call: 'POST /compatibility/subjects/:subject/versions/:version',
    handle: (request, node) => {
      const [subject, { version }] = [resolveAlias(request.subject, node), request]
      const live = versionsOf(node.state, subject)
      const compared =
        version === LATEST ? live.slice(-1) : live.filter((it) => it.version === version)
      if (version !== LATEST && compared.length === 0) {
        throw new RegistryError(40402, `Version ${version} not found.`)
      }
      return testCompatibility(request, node, subject, compared)
    },
  },
]

export function resolveAlias(subject: string, { state }: RegistryNode): string {
  const alias = state.configs.get(subject)?.alias
  return alias ? qualify(alias, contextOf(subject)) : subject
}

function schemaOf(request: RestRequest): SchemaRequest {
  return schemaRequestOf(request.body, request.flag('normalize'))
}

function requestedVersion(request: RestRequest, node: RegistryNode): SchemaVersion {
  const subject = searchContexts(node.state, resolveAlias(request.subject, node))
  const { version } = request
  return findVersion(node.state, subject, version, version !== LATEST && request.flag('deleted'))
}

async function testCompatibility(
  request: RestRequest,
  { registration }: RegistryNode,
  subject: string,
  earlier: readonly SchemaVersion[],
): Promise<object> {
  const isVerbose = request.flag('verbose')
  try {
    const messages = await registration.test(subject, schemaOf(request), earlier)
    return { is_compatible: messages.length === 0, ...(isVerbose && { messages }) }
  } catch (error) {
    if (!isVerbose || !(error instanceof InvalidSchemaError)) throw error
    return { is_compatible: false, messages: [`Invalid schema: ${error.message}`] }
  }
}
