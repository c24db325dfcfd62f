import { NetworkError } from '@ottla/platform'
import { ConnectionError } from '../connection/connection-error.ts'
import { KafkaJSConnectionClosedError, KafkaJSConnectionError, KafkaJSRequestTimeoutError } from './errors.ts'

/** The settings that the core client's advice names, and the KafkaJS options that replace them. */
const optionAdvice: readonly (readonly [RegExp, string])[] = [
  [/set security\.protocol=PLAINTEXT(, or SASL_PLAINTEXT with a login)?/, 'remove the option ssl'],
  [/set security\.protocol=SSL, or SASL_SSL with a login/, 'set the option ssl'],
  [/set security\.protocol=SASL_\w+/, 'set the option sasl'],
  [/ssl\.keystore\.location or ssl\.keystore\.key/, 'ssl.cert and ssl.key'],
  [/ssl\.truststore\.location or ssl\.truststore\.certificates/, 'ssl.ca'],
  [/ssl\.endpoint\.identification\.algorithm to an empty string/, 'ssl.servername to such a name'],
  [/ssl\.enabled\.protocols/, 'ssl.minVersion and ssl.ciphers'],
]

/** Rewrites the advice in a message of the core client for KafkaJS's options. */
export function withKafkaJSOptions(message: string): string {
  return optionAdvice.reduce((text, [setting, option]) => text.replace(setting, option), message)
}

/** Converts a failed connection attempt. The message starts as in KafkaJS, with the error of the system or of TLS. */
export function connectError(error: ConnectionError): KafkaJSConnectionError {
  const { own, network, code, broker } = inspect(error)
  if (own.kind === 'closed') return closedError(own)
  const details = { ...broker, ...(code !== undefined && { code }) }
  if (network?.kind === 'timeout' && code === undefined)
    return new KafkaJSConnectionError('Connection timeout', details)
  const system = network?.cause ? systemMessageOf(network.cause as Error) : ''
  const hasAdvice = own.kind === 'tls' || network?.kind === 'reset' || system === ''
  const parts = [system, hasAdvice ? withKafkaJSOptions(own.message.replace(`: ${system};`, ';')) : '']
  return new KafkaJSConnectionError(`Connection error: ${parts.filter(Boolean).join('; ')}`, details)
}

export function closedError(error: ConnectionError): KafkaJSConnectionClosedError {
  return new KafkaJSConnectionClosedError(`Closed connection: ${withKafkaJSOptions(error.message)}`, error.address)
}

export function timeoutError(error: ConnectionError): KafkaJSRequestTimeoutError {
  return new KafkaJSRequestTimeoutError(`Request timed out: ${error.message}`, inspect(error).broker)
}

/** Node reports the attempts at a host with several addresses as an `AggregateError` without a message. */
function systemMessageOf(error: Error): string {
  const { errors = [error] } = error as { readonly errors?: readonly Error[] }
  return errors.map(({ message }) => String(message).trim()).join(', ')
}

/** Searches the causes, because the outer error may only say that no bootstrap server was reachable. */
function inspect(error: ConnectionError) {
  let own = error
  let network: NetworkError | undefined
  let code: string | undefined
  for (let one: unknown = error; typeof one === 'object' && one !== null; one = (one as Error).cause) {
    if (one instanceof ConnectionError) own = one
    if (one instanceof NetworkError) network ??= one
    if ('code' in one && typeof one.code === 'string') code ??= one.code
  }
  const address = own.address ?? network
  return { own, network, code, broker: address && { broker: `${address.host}:${address.port}` } }
}
