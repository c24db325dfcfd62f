import { ownerOf, partiesOf } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import {
  type CreateDelegationTokenRequest,
  type CreateDelegationTokenResponse,
  createDelegationTokenApi,
} from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { tokensFor } from './admin/token-requests.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles CreateDelegationToken: creates a temporary credential that authenticates as its owner (KIP-48). */
export const handler = defineNodeHandler<CreateDelegationTokenRequest, CreateDelegationTokenResponse>({
  api: createDelegationTokenApi,

  handle(request, context) {
    const owner = ownerOf(request, context.principal)
    const controller = tokensFor(context).creatingFor(owner)
    // A token authenticates as `User:NAME`, so an owner of another principal type would gain the permissions of the
    // user with that name.
    if (!owner.startsWith('User:') || request.renewers.some(({ principalType }) => principalType !== 'User')) {
      throw new KafkaError('INVALID_PRINCIPAL_TYPE')
    }
    return controller.createDelegationToken(request, controllerContext(context))
  },

  failed: (request, errorCode, { principal, apiVersion }) => ({
    errorCode,
    ...partiesOf({ owner: ownerOf(request, principal), requester: principal }, apiVersion),
    issueTimestampMs: -1,
    expiryTimestampMs: -1,
    maxTimestampMs: -1,
  }),
})
