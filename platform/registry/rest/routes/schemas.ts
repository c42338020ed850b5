import { SCHEMA_TYPES } from '../../formats/schema-format.ts'
import type { RegistryNode } from '../../registry-node.ts'
import { findGuid, findId } from '../../service/lookups.ts'
import type { SchemaVersion } from '../../store/records.ts'
import { contextOf, qualify } from '../../store/subject-name.ts'
import { isListed, matchingSubjects, schemaJson, textOf, versionJson } from '../responses.ts'
import { RawText, type RestRequest, type RegistryRoute } from '../route.ts'
import { resolveAlias } from './subjects.ts'

const MAX_PAGE = 1000

export const SCHEMA_ROUTES: readonly RegistryRoute[] = [
  { call: 'GET /schemas/types', handle: () => SCHEMA_TYPES },
  {
    call: 'GET /schemas',
    handle: (request, node) => {
      const all = matchingSubjects(request.subjectIn('subjectPrefix'), node).flatMap((subject) => {
        const listed = node.state.versionsOf(subject).filter((each) => isListed(each, request))
        return request.flag('latestOnly') ? listed.slice(-1) : listed
      })
      const page = request.page(all).slice(0, MAX_PAGE)
      return Promise.all(page.map((each) => versionJson(each, request, node)))
    },
  },
  {
    call: 'GET /schemas/ids/:id',
    handle: async (request, node) => {
      const versions = withId(request, node)
      const [found] = versions
      const context = contextOf(found.subject)
      const maxId = node.state.maxId(context)
      const subject = qualify(resolveAlias(request.subjectIn('subject'), node), context)
      const named = versions.findLast((each) => each.subject === subject)
      const showsSubject = named !== undefined && node.config.apiVersion.isAtLeast('8.0')
      return {
        ...(showsSubject && { subject, version: named.version }),
        ...(await schemaJson(
          named ?? versions.find(({ deleted }) => !deleted) ?? found,
          request,
          node,
        )),
        ...(request.flag('fetchMaxId') && { maxId }),
      }
    },
  },
  {
    call: 'GET /schemas/ids/:id/schema',
    handle: async (request, node) =>
      new RawText(await textOf(withId(request, node)[0], request, node)),
  },
  {
    call: 'GET /schemas/ids/:id/subjects',
    handle: (request, node) => {
      const listed = withId(request, node).filter((each) => isListed(each, request))
      return request.page([...new Set(listed.map(({ subject }) => subject))])
    },
  },
  {
    call: 'GET /schemas/ids/:id/versions',
    handle: (request, node) => {
      const listed = withId(request, node).filter((each) => isListed(each, request))
      return request.page(listed.map(({ subject, version }) => ({ subject, version })))
    },
  },
  {
    call: 'GET /schemas/guids/:guid',
    handle: (request, node) => schemaJson(withGuid(request, node)[0], request, node),
  },
  {
    call: 'GET /schemas/guids/:guid/ids',
    handle: (request, node) => {
      const ids = new Map(
        withGuid(request, node).map(({ subject, id }) => [contextOf(subject), id]),
      )
      return [...ids].map(([context, id]) => ({ context, id }))
    },
  },
]

type Found = readonly [SchemaVersion, ...SchemaVersion[]]

function withId(request: RestRequest, node: RegistryNode): Found {
  const subject = request.subjectIn('subject')
  return findId(node.state, request.id, subject && resolveAlias(subject, node))
}

function withGuid(request: RestRequest, { state }: RegistryNode): Found {
  return findGuid(state, request.param('guid').toLowerCase())
}
