import type { ApiSpec, MessageInput } from '@ottla/protocol'
import type { Peer } from './core/effects.ts'

/** The network interface for sending requests to other quorum nodes. */
export interface QuorumTransport {
  /**
   * Sends a request in a version that both nodes support, and returns the response. Rejects after `timeoutMs`, with an
   * `UnsupportedVersionError` if there is no common version, and with an `UnsupportedFieldError` if that version cannot
   * represent the request.
   */
  send<Request, Response>(
    to: Peer,
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    timeoutMs: number,
  ): Promise<Response>
}
