import { decodeAddress, decodePrincipal, isForwardable } from '@ottla/controller'
import { DecodeError, decodeResponse, errorCodes, KafkaError, Reader, UnsupportedVersionError } from '@ottla/protocol'
import { describeQuorumApi, type EnvelopeRequest, type EnvelopeResponse, envelopeApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'

/**
 * Handles Envelope: runs a client request that a broker has forwarded, as if the client had sent it here. If this
 * controller is not active, the envelope itself fails with NOT_CONTROLLER, and the broker tries another.
 */
export const handler = defineNodeHandler<EnvelopeRequest, EnvelopeResponse>({
  api: envelopeApi,

  async handle({ requestData, requestPrincipal, clientHostAddress }, context) {
    context.access.cluster('CLUSTER_ACTION')
    const clientHost = decodeAddress(clientHostAddress)
    if (clientHost === undefined || requestPrincipal === null || !isForwardable(requestData)) {
      throw new KafkaError('INVALID_REQUEST', 'the envelope does not contain a forwardable request')
    }
    const client = { principal: principalIn(requestPrincipal), clientHost }
    const header = new Reader(requestData)
    const [apiKey, apiVersion] = [header.int16(), header.int16()]
    const running = context.runFor(client, requestData)
    // Let the connection's next request start now, because a broker forwards requests of many unrelated clients over
    // one connection.
    context.accepted()
    const { errorCode, response, reason } = await running
    if (errorCode === errorCodes.NOT_CONTROLLER) return { errorCode }
    if (apiKey === describeQuorumApi.key && response !== undefined && isFromFollower(response, apiVersion)) {
      return { errorCode: errorCodes.NOT_CONTROLLER }
    }
    if (response !== undefined) return { responseData: response, errorCode: errorCodes.NONE }
    throw new KafkaError('INVALID_REQUEST', reason)
  },

  failed: (_request, errorCode) => ({ errorCode }),
})

/**
 * Whether a DescribeQuorum response says that this controller is not the leader. A Kafka broker keeps forwarding to the
 * same controller until an envelope fails with NOT_CONTROLLER.
 */
function isFromFollower(response: Uint8Array, apiVersion: number): boolean {
  const { topics } = decodeResponse(describeQuorumApi, apiVersion, response)
  return topics.some(({ partitions }) =>
    partitions.some(({ errorCode }) => errorCode === errorCodes.NOT_LEADER_OR_FOLLOWER),
  )
}

function principalIn(bytes: Uint8Array): string {
  try {
    return decodePrincipal(bytes)
  } catch (error) {
    if (!(error instanceof DecodeError || error instanceof UnsupportedVersionError)) throw error
    throw new KafkaError('PRINCIPAL_DESERIALIZATION_FAILURE', undefined, { cause: error })
  }
}
