import { type Logger, type Platform, rateLimited } from '@ottla/platform'
import { apisByKey, KafkaError } from '@ottla/protocol'
import type { Authorizer } from '../security/authorizer.ts'

const LOG_INTERVAL_MS = 30_000

/**
 * Diagnoses nodes that cannot form a cluster because they deny each other's requests. Without it, the operator would
 * see only timeouts.
 */
export class NodeDenials {
  readonly #logger: Logger
  readonly #ownPrincipal: () => string | undefined
  /** Why the last request between this node and the quorum was denied. */
  #reason: string | undefined

  constructor({ logger, clock }: Pick<Platform, 'logger' | 'clock'>, ownPrincipal: () => string | undefined) {
    this.#logger = rateLimited(logger, clock, LOG_INTERVAL_MS)
    this.#ownPrincipal = ownPrincipal
  }

  /** Wraps an authorizer so that it logs denied requests from other nodes. */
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

  /** Called when a controller responds to a request from this node. */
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

  /** Adds the reason for a denial, if there was one, to the error of a failed start. */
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
