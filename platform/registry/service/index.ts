// The operations that the fixture calls on its registry without HTTP.
export { errorResponse } from '../rest/dispatch.ts'
export { schemaRequestOf } from '../rest/request-body.ts'
export { validSubject } from '../rest/route.ts'
export { findGuid, findId, versionsOf } from './lookups.ts'
export { copyIds, deleteAllButIds } from './reset.ts'
export { qualify } from '../store/subject-name.ts'
