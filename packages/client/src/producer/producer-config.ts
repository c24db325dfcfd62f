import type { Logger } from '@ottla/platform'
import { isWithoutEffect } from '../config/client-settings.ts'
import { type ConfigOf, parseSettings } from '../config/parse-settings.ts'
import { producerSettings } from '../config/producer-settings.ts'
import { ClientError } from '../errors.ts'
import type { ProducerSettingOptions } from '../generated/options.ts'
import { isPartitioner } from './partitioner.ts'

export type ProducerConfig = ConfigOf<typeof producerSettings>

/** A broker remembers five batches per producer, so it could not detect duplicates with more in flight. */
const IDEMPOTENT_IN_FLIGHT_MAX = 5

/**
 * `others` lists the options that the producer parses itself, and `replaced` the Java settings that this client
 * replaces with its own API.
 */
const others = ['partitioner', 'interceptors', 'failsWholeBatch', 'stopsPartitionAt', 'strictJson', 'strictSchemas']
const replaced = new Set(['key.serializer', 'value.serializer', 'partitioner.class', 'interceptor.classes'])

/**
 * Parses a producer's options. As in the Java client, conflicting settings silently disable idempotence, unless it was
 * enabled explicitly, in which case they are an error.
 */
export function parseProducerOptions(options: ProducerSettingOptions): ProducerConfig {
  const config = parseSettings(producerSettings, options, {
    owner: 'producer',
    others,
    withoutEffect: (name) => isWithoutEffect(name) || replaced.has(name),
  })
  const isAskedFor = (options.enableIdempotence ?? options['enable.idempotence']) !== undefined
  const isTransactional = config.transactionalId !== undefined
  const obstacles: string[] = []
  if (config.acks !== 'all' && config.acks !== '-1') obstacles.push(`acks=${config.acks}: it needs all`)
  if (config.retries === 0) obstacles.push('retries=0: it needs at least 1')
  if (config.maxInFlightRequestsPerConnection > IDEMPOTENT_IN_FLIGHT_MAX) {
    const given = config.maxInFlightRequestsPerConnection
    obstacles.push(`max.in.flight.requests.per.connection=${given}: it allows at most ${IDEMPOTENT_IN_FLIGHT_MAX}`)
  }
  const wantsIdempotence = isTransactional || (isAskedFor && config.enableIdempotence)
  if (wantsIdempotence && obstacles.length > 0) {
    const what = isTransactional ? 'a transactional' : 'an idempotent'
    throw new ClientError('invalid-config', `${what} producer cannot have ${obstacles.join('\n')}`)
  }
  if (isTransactional && !config.enableIdempotence) {
    throw new ClientError('invalid-config', 'a transactional producer cannot have enable.idempotence=false')
  }
  if (config.partitionerRackAware && config.clientRack.trim() === '') {
    throw new ClientError('invalid-config', 'partitioner.rack.aware needs client.rack')
  }
  if (config.partitionerRackAware && 'partitioner' in options && options.partitioner === 'round-robin') {
    throw new ClientError(
      'invalid-config',
      'partitioner.rack.aware cannot be combined with the round-robin partitioner',
    )
  }
  const shortest = config.lingerMs + config.requestTimeoutMs
  const isTimeoutGiven = (options.deliveryTimeoutMs ?? options['delivery.timeout.ms']) !== undefined
  if (isTimeoutGiven && config.deliveryTimeoutMs < shortest) {
    throw new ClientError(
      'invalid-config',
      `delivery.timeout.ms=${config.deliveryTimeoutMs}: expected at least linger.ms + request.timeout.ms, which is ${shortest}`,
    )
  }
  return Object.freeze({
    ...config,
    enableIdempotence: config.enableIdempotence && obstacles.length === 0,
    deliveryTimeoutMs: Math.max(config.deliveryTimeoutMs, shortest),
  })
}

/** Released programs pass these, and honouring a partitioner now would move their keys. */
export function warnOfIneffectiveOptions(logger: Logger | undefined, options: object, config: ProducerConfig): void {
  const given = options as Readonly<Record<string, unknown>>
  const warn = (setting: string, reason: string) => logger?.warn({ setting }, `a setting has no effect: ${reason}`)
  if (config.compressionLz4Level !== producerSettings['compression.lz4.level'].defaultValue)
    warn('compression.lz4.level', 'the lz4 codec has one level')
  // That is librdkafka's name for the default.
  if (given.partitioner != null && given.partitioner !== 'murmur2_random' && !isPartitioner(given.partitioner))
    warn(
      'partitioner',
      "keys are placed by murmur2, as in Java. The partitioner can be a function, 'round-robin', or 'consistent-random', which places keys as librdkafka's default does",
    )
  if (given['partitioner.class']) warn('partitioner.class', 'use the partitioner option')
  if (given['interceptor.classes']) warn('interceptor.classes', 'use the interceptors option')
}
