import { type PushTelemetryRequest, type PushTelemetryResponse, pushTelemetryApi } from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { telemetryClientOf } from './admin/telemetry-client.ts'

/** PushTelemetry: takes the metrics of a client. As in Kafka it needs no right. */
export const handler = defineHandler<PushTelemetryRequest, PushTelemetryResponse>({
  api: pushTelemetryApi,

  async handle(request, context) {
    await context.broker.telemetry.push(request, telemetryClientOf(context))
    return {}
  },

  failed: (_request, errorCode) => ({ errorCode }),
})
