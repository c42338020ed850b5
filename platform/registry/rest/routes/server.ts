import { RegistryError } from '../../client/registry-types.ts'
import { isRetained } from '../../service/lookups.ts'
import { DEFAULT_CONTEXT, joinSubject } from '../../store/subject-name.ts'
import type { RegistryRoute } from '../route.ts'

export const SERVER_ROUTES: readonly RegistryRoute[] = [
  { call: 'GET /', handle: () => ({}) },
  { call: 'POST /', handle: () => ({}) },
  {
    call: 'GET /contexts',
    handle: (request, { state }) => {
      const prefix = request.query.get('contextPrefix') ?? ''
      return request.page(state.contexts.filter((context) => context.startsWith(prefix)))
    },
  },
  {
    call: 'DELETE /contexts/:context',
    writes: true,
    handle: ({ context = DEFAULT_CONTEXT }, { store }) =>
      store.write((state) => {
        if (
          state.versionsIn(joinSubject(context, '')).some(({ subject }) => !isRetained(subject))
        ) {
          throw new RegistryError(42211, `The specified context '${context}' is not empty.`)
        }
        return { records: [{ type: 'CONTEXT', context, value: null }], result: undefined }
      }),
  },
  {
    call: 'GET /v1/metadata/id',
    handle: async (_request, { store, config }) => {
      const kafka = await store.clusterId()
      const clusters = { 'kafka-cluster': kafka, 'schema-registry-cluster': config.groupId }
      return { scope: { path: [], clusters } }
    },
  },
  {
    call: 'GET /v1/metadata/version',
    handle: (_request, { config }) => ({ version: config.apiVersion.text, commitId: 'kafkette' }),
  },
]
