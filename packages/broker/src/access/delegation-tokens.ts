import type { Controller } from '@ottla/controller'
import { type DelegationTokenImage, isPartyTo } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import type { Rights } from '../security/rights.ts'
import type { NodeServices } from './broker-services.ts'

/** Authorizes access to delegation tokens. A caller needs ACLs only for tokens of other users. */
export class TokenAccess {
  readonly #node: NodeServices
  readonly #rights: Rights
  readonly #principal: string

  constructor(node: NodeServices, rights: Rights, principal: string) {
    this.#node = node
    this.#rights = rights
    this.#principal = principal
  }

  /**
   * Renews and expires tokens. No ACL is needed, because the controller checks that the caller is an owner or renewer
   * of the token.
   */
  get controller(): Pick<Controller, 'renewDelegationToken' | 'expireDelegationToken'> {
    return this.#node.controller
  }

  creatingFor(owner: string): Pick<Controller, 'createDelegationToken'> {
    if (owner === this.#principal || this.#rights.may('CREATE_TOKENS', 'USER', owner)) return this.#node.controller
    throw new KafkaError('DELEGATION_TOKEN_AUTHORIZATION_FAILED')
  }

  visible(): DelegationTokenImage[] {
    return [...this.#node.metadata.image.delegationTokens.values()].filter(
      (token) =>
        isPartyTo(token, this.#principal) ||
        this.#rights.sees('DESCRIBE', 'DELEGATION_TOKEN', token.tokenId) ||
        this.#rights.sees('DESCRIBE_TOKENS', 'USER', token.owner),
    )
  }
}
