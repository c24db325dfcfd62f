import type { Clock } from '@ottla/platform'
import { findCoordinatorApi } from '@ottla/protocol/messages'
import type { Exchange, ExchangeObserver } from '../connection/connection.ts'
import type { EventEmitter } from './event-emitter.ts'

export interface RequestEventNames {
  readonly REQUEST: string
  readonly REQUEST_TIMEOUT: string
}

/** Emits the REQUEST and REQUEST_TIMEOUT events for a client's requests. */
export function requestEvents(emitter: EventEmitter, names: RequestEventNames, clock: Clock): ExchangeObserver {
  const payloadOf = ({ api, version, correlationId, host, port, clientId, sentMs }: Exchange) => {
    const duration = Math.round(clock.monotonicMs() - sentMs)
    const sentAt = clock.now() - duration
    return {
      broker: `${host}:${port}`,
      clientId,
      correlationId,
      createdAt: sentAt,
      sentAt,
      pendingDuration: 0,
      duration,
      apiKey: api.key,
      apiName: api.key === findCoordinatorApi.key ? 'GroupCoordinator' : api.name,
      apiVersion: version,
    }
  }
  return {
    onSent: () => undefined,
    onAnswered(exchange, _response, size) {
      if (emitter.has(names.REQUEST)) emitter.emit(names.REQUEST, { ...payloadOf(exchange), size })
    },
    onTimedOut(exchange) {
      if (!emitter.has(names.REQUEST_TIMEOUT)) return
      const { duration: _, ...payload } = payloadOf(exchange)
      emitter.emit(names.REQUEST_TIMEOUT, payload)
    },
  }
}
