// Versions: 0.
// Behaviour: a controller tells its endpoints and what it can do; the active one writes it down (KIP-919).
// Added: nothing since v0.
// Not done: ZooKeeper migration is ignored.
import {
  controllerRegistrationApi,
  type ControllerRegistrationRequest,
  type ControllerRegistrationResponse,
} from '../../src/wire/messages/70-controller-registration.ts'
import type { ApiHandler } from './request-context.ts'

export const controllerRegistrationHandler: ApiHandler<
  ControllerRegistrationRequest,
  ControllerRegistrationResponse
> = {
  api: controllerRegistrationApi,
  minVersion: 0,
  maxVersion: 0,
  listeners: ['controller'],
  handle({ services }, request, respond) {
    services.controller.registerController(request, respond)
  },
}
