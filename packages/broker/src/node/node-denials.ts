import { type Logger, type Platform, rateLimited } from '@ottla/platform'
import { apisByKey, KafkaError } from '@ottla/protocol'
import type { Authorizer } from '../security/authorizer.ts'

const LOG_INTERVAL_MS = 30_000

/** Explains why nodes that deny each other's requests do not form a cluster. Otherwise the operator sees only timeouts. */
export class NodeDenials {
  readonly #logger: Logger
  readonly #ownPrincipal: () => string | undefined
  /** Why the last request between this node and the quorum was denied. */
  #reason: string | undefined

  constructor({ logger, clock }: Pick<Platform, 'logger' | 'clock'>, ownPrincipal: () => string | undefined) {
    this.#logger = rateLimited(logger, clock, LOG_INTERVAL_MS)
    this.#ownPrincipal = ownPrincipal
  }

  /** Logs the requests of other nodes that this one denies. */
  watch(authorizer: Authorizer): Authorizer {
    return {
      authorize: (request, actions) => {
        const decisions = authorizer.authorize(request, actions)
        const [action] = actions
        if (action?.operation === 'CLUSTER_ACTION' && action.logIfDenied && decisions[0] !== 'ALLOWED') {
          const { principal, clientHost, listenerName: listener, apiKey } = request
          const hint = `if this is a broker or a controller, ${remedyFor(principal)}`
          const fields = { principal, clientHost, listener, api: apisByKey.get(apiKey)?.name, hint }
          this.#logger.warn(fields, 'denied a request that only nodes of the cluster may send')
        }
        return decisions
      },
      authorizeByResourceType: (...question) => authorizer.authorizeByResourceType(...question),
    }
  }

  /** A controller has responded to a request of this node. */
  readonly onQuorumResponse = (controller: string, isDenied: boolean): void => {
    if (!isDenied) {
      if (this.#reason?.startsWith(`controller ${controller} `)) this.#reason = undefined
      return
    }
    const principal = this.#ownPrincipal()
    const hint = remedyFor(principal ?? "this node's principal, which the controller's log names,")
    this.#reason = `controller ${controller} denies the requests of this node: ${hint}`
    this.#logger.error({ controller, principal, hint }, 'a controller denies the requests of this node')
  }

  /** Returns the error with which a failed start ends. */
  explain(error: unknown): unknown {
    if (!(error instanceof KafkaError)) return error
    const isDenied = error.errorName === 'CLUSTER_AUTHORIZATION_FAILED'
    const reason = this.#reason ?? (isDenied ? remedyFor(this.#ownPrincipal() ?? "this node's principal") : undefined)
    return reason === undefined ? error : new KafkaError('CLUSTER_AUTHORIZATION_FAILED', reason, { cause: error })
  }
}

function remedyFor(principal: string): string {
  return `add ${principal} to super.users on every controller and broker`
}
