/**
 * The internals that the deep import paths and the tracers' files of `@ottla/kafkajs` need in addition to the public KafkaJS API. Applications
 * import those paths, not this module.
 */
import { NodeClock } from '@ottla/platform/node'
import { KafkaError } from '@ottla/protocol'
import { links } from './core-link.ts'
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

/** Returns the id of the cluster that a producer or consumer is connected to. */
export function findClusterId(producerOrConsumer: object): string | undefined {
  const link = links.get(producerOrConsumer)
  return link?.isConnected ? (link.client.cluster.metadata.clusterId ?? undefined) : undefined
}
