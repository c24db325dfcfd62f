/**
 * The internals that the deep import paths of `@ottla/kafkajs` need in addition to the public KafkaJS API. Applications
 * import those paths, not this module.
 */
import { NodeClock } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import { logLevel } from './enumerations.ts'
import { KafkaJSProtocolError } from './errors.ts'
import { createLogger as createClockedLogger } from './logger.ts'
import { protocolMessages } from './protocol-messages.ts'
import { protocolTypeOf } from './translate-error.ts'
import type { Logger, logCreator } from './types/config.ts'

/** Every error code that KafkaJS knows. */
export const errorCodes = [...protocolMessages].map(([code, message]) => {
  const error = KafkaError.fromCode(code)!
  return { type: protocolTypeOf(error), code, retriable: error.retriable, message }
})

/** Creates the `KafkaJSProtocolError` for a Kafka error code. */
export function createErrorFromCode(code: number): KafkaJSProtocolError {
  const unknown = {
    type: 'KAFKAJS_UNKNOWN_ERROR_CODE',
    code: -99,
    retriable: false,
    message: `Unknown error code ${code}`,
  }
  return new KafkaJSProtocolError((errorCodes.find((one) => one.code === code) ?? unknown) as unknown as Error)
}

/** Creates a logger from a level, by default INFO, and a log creator. */
export function createLogger(options: { readonly level?: logLevel; readonly logCreator: logCreator }): Logger {
  return createClockedLogger({
    clock: new NodeClock(),
    level: options.level ?? logLevel.INFO,
    logCreator: options.logCreator,
  })
}
