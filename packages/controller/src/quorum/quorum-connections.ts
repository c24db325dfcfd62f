import { ConnectionError, ConnectionPool, type ConnectionProtection } from '@ottla/client/connection'
import type { Platform } from '@ottla/platform'
import { type ApiSpec, errorCodes, type MessageInput, UnsupportedVersionError } from '@ottla/protocol'
import { fetchApi } from '@ottla/protocol/messages'
import type { Peer, QuorumTransport } from '@ottla/raft'

export interface QuorumConnectionsOptions {
  readonly platform: Pick<Platform, 'network' | 'clock' | 'logger'>
  /** TLS and SASL towards the other nodes. */
  readonly protection?: ConnectionProtection
  readonly nodeId: number
  /** `controller.quorum.request.timeout.ms`, also for the way there. */
  readonly timeoutMs: number
  /** `isDenied`: the controller at this address does not take this node for one of the cluster. */
  readonly onResponse?: (address: string, isDenied: boolean) => void
}

/**
 * The way from one node of the quorum to the others. It is the quorum that knows when to leave whom alone. A leader may hold a fetch
 * back, and answers in order, so fetches have a connection of their own.
 */
export class QuorumConnections implements QuorumTransport {
  readonly #pool: ConnectionPool
  readonly #onResponse: QuorumConnectionsOptions['onResponse']

  constructor({ platform, protection, nodeId, timeoutMs, onResponse }: QuorumConnectionsOptions) {
    this.#onResponse = onResponse
    const { network, clock, logger } = platform
    this.#pool = new ConnectionPool({
      ...protection,
      network,
      clock,
      logger,
      clientId: `raft-client-${nodeId}`,
      connectTimeoutMs: timeoutMs,
      requestTimeoutMs: timeoutMs,
    })
  }

  async send<Request, Response>(
    { host, port }: Peer,
    api: ApiSpec<Request, Response>,
    request: MessageInput<Request>,
    timeoutMs: number,
  ): Promise<Response> {
    const connection = await this.#pool.get(host, port, api.key === fetchApi.key ? 'fetch' : 'control')
    try {
      const response = await connection.send(api, request, { timeoutMs })
      const { errorCode } = response as { readonly errorCode?: number }
      this.#onResponse?.(`${host}:${port}`, errorCode === errorCodes.CLUSTER_AUTHORIZATION_FAILED)
      return response
    } catch (error) {
      const isTooOld = error instanceof ConnectionError && error.kind === 'unsupported-version'
      throw isTooOld ? new UnsupportedVersionError(api.name, api.latestStable) : error
    }
  }

  close(): Promise<void> {
    return this.#pool.close()
  }
}
