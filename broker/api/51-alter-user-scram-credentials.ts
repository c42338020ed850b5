// Versions: 0 (brokers forward it to the active controller).
// Behaviour: sets and removes users' SCRAM credentials in the metadata log (KIP-554).
// Added: nothing since v0.
// Not done: nothing.
import { alterUserScramCredentialsApi } from '../../src/wire/messages/51-alter-user-scram-credentials.ts'
import { alterScramErrorResponse } from '../controller/scram-changes.ts'
import { atController, onCluster } from './authorization/rules.ts'
import type { HandlerOf } from './request-context.ts'
import { forwardToController } from './shared/forwarding.ts'

export const alterUserScramCredentialsHandler: HandlerOf<typeof alterUserScramCredentialsApi> = {
  api: alterUserScramCredentialsApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['broker', 'controller'],
  authorization: atController(onCluster('ALTER')),
  handle(context, request, respond) {
    if (context.listener === 'controller') {
      context.services.controller.alterUserScramCredentials(request, respond)
      return
    }
    forwardToController({
      api: alterUserScramCredentialsApi,
      context,
      request,
      respond,
      failure: (errorCode, errorMessage) =>
        alterScramErrorResponse(request, { errorCode, errorMessage }),
    })
  },
}
