import {
  type GetTelemetrySubscriptionsRequest,
  type GetTelemetrySubscriptionsResponse,
  getTelemetrySubscriptionsApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { telemetryClientOf } from './admin/telemetry-client.ts'

/**
 * Handles GetTelemetrySubscriptions: returns which metrics the client should push, and how often. As in Kafka, no ACL
 * is required.
 */
export const handler = defineHandler<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse>({
  api: getTelemetrySubscriptionsApi,

  handle: ({ clientInstanceId }, context) =>
    context.broker.telemetry.subscribe(clientInstanceId, telemetryClientOf(context)),

  failed: (_request, errorCode) => ({ errorCode }),
})
