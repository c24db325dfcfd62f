import { type PushTelemetryRequest, type PushTelemetryResponse, pushTelemetryApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { telemetryClientOf } from './admin/telemetry-client.ts'

/** Handles PushTelemetry: receives a client's metrics. As in Kafka, no ACL is required. */
export const handler = defineHandler<PushTelemetryRequest, PushTelemetryResponse>({
  api: pushTelemetryApi,

  async handle(request, context) {
    await context.broker.telemetry.push(request, telemetryClientOf(context))
    return {}
  },

  failed: (_request, errorCode) => ({ errorCode }),
})
