import { errorCodes, errorNameOf } from '@ottla/protocol'
import {
  apiVersionsApi,
  type ApiVersionsRequest as RequestMessage,
  type ApiVersionsResponse as ResponseMessage,
} from '@ottla/protocol/messages'
import type { ApiVersionsRequest, ApiVersionsResponse } from '../core/messages.ts'
import type { Wire } from './wire.ts'

const KRAFT_VERSION = 'kraft.version'

/**
 * ApiVersions, which the leader sends to learn a new voter's `kraft.version` range. Incoming ApiVersions requests are
 * handled by the server, not by Raft.
 */
export const apiVersionsWire: Wire<ApiVersionsRequest, ApiVersionsResponse, RequestMessage, ResponseMessage> = {
  api: apiVersionsApi,

  encodeRequest: () => ({ clientSoftwareName: 'ottla', clientSoftwareVersion: '1' }),

  decodeRequest: () => ({ kind: 'api-versions' }),

  encodeResponse: ({ error, kraftVersions }) => ({
    errorCode: errorCodes[error],
    supportedFeatures:
      kraftVersions === undefined
        ? []
        : [{ name: KRAFT_VERSION, minVersion: kraftVersions.min, maxVersion: kraftVersions.max }],
  }),

  decodeResponse({ errorCode, supportedFeatures }) {
    const feature = supportedFeatures.find(({ name }) => name === KRAFT_VERSION)
    const kraftVersions = feature === undefined ? undefined : { min: feature.minVersion, max: feature.maxVersion }
    return { kind: 'api-versions', error: errorNameOf(errorCode), kraftVersions }
  },

  reject: (error) => ({ errorCode: errorCodes[error] }),
}
