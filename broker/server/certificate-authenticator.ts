import type { Principal } from '../../src/base/principal.ts'
import { certificateSubject } from '../security/certificate-subject.ts'
import type { PrincipalMapping } from '../security/principal-mapping.ts'
import type { FrameRoute, RequestOrigin, RouteOutcome } from './frame-route.ts'

/**
 * Sets the principal of a connection on an SSL listener from its verified client certificate. If no
 * mapping rule matches, the first request closes the connection.
 */
export class CertificateAuthenticator implements FrameRoute {
  readonly produces: FrameRoute['produces']
  readonly #next: FrameRoute
  readonly #certificate: Buffer
  readonly #mapping: PrincipalMapping
  #principal: Principal | null = null

  constructor(next: FrameRoute, certificate: Buffer, mapping: PrincipalMapping) {
    this.produces = next.produces
    this.#next = next
    this.#certificate = certificate
    this.#mapping = mapping
  }

  route(frame: Buffer, origin: RequestOrigin, done: (outcome: RouteOutcome) => void): void {
    this.#principal ??= this.#mapping.principalOf(certificateSubject(this.#certificate))
    origin.principal = this.#principal
    this.#next.route(frame, origin, done)
  }
}
