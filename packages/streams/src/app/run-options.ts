import type { FailurePolicy } from '@ottla/client'
import { StreamsError } from '../errors.ts'
import { rejectMisspelt } from '../option-names.ts'
import type { QueryServerOptions } from '../rest/options.ts'
import { fail, logAndContinue } from '../runtime/settings.ts'
import type { AppSettings, StreamsOptions } from './settings.ts'

/** The `onFailure` of a consumer's `run`, without retry topics, in which a record would lose its order. */
export type StreamsFailurePolicy = Omit<FailurePolicy, 'retryTopics'> & {
  /** Streams has no retry topics. */
  readonly retryTopics?: never
}

/** The HTTP server of `run`. It has the probes, the metrics and the listed stores. */
export interface HttpOptions extends Omit<QueryServerOptions, 'stores' | 'monitoring' | 'listener'> {
  /** The port to listen on. */
  readonly port: number
  /** The address to listen on. Default: `127.0.0.1`. In a container, use `0.0.0.0` or `::`. */
  readonly host?: string | undefined
  /** The stores to serve. Other instances forward queries to `applicationServer`, or else to this address. */
  readonly stores?: QueryServerOptions['stores'] | undefined
}

/** Options of `KafkaStreams.run`. */
export interface RunOptions {
  /** With a `deadLetterTopic`, bad and late records go there, unless the application has its own handlers or topic for them. */
  readonly onFailure?: StreamsFailurePolicy | undefined
  /** Serves the probes, the metrics and the listed stores over HTTP. */
  readonly http?: HttpOptions | undefined
  /** The signals at which the application closes. Default: `SIGINT` and `SIGTERM`. */
  readonly closeOn?: readonly `SIG${string}`[] | undefined
}

const ANY_ADDRESS = ['0.0.0.0', '::']

/** Returns the options of the application that follow from those of `run`. */
export function toStreamsOptions(run: RunOptions, { task, host }: AppSettings): Partial<StreamsOptions> {
  rejectMisspelt('run', run, ['onFailure', 'http', 'closeOn'])
  const { onFailure = {}, http } = run
  if (typeof onFailure !== 'object' || onFailure === null)
    throw new StreamsError('config', "onFailure: expected an object such as { deadLetterTopic: 'orders-dead' }")
  if (onFailure.retryTopics !== undefined)
    throw new StreamsError('config', 'onFailure: Streams has no retryTopics, because its records must keep their order')
  const { deadLetterTopic } = onFailure
  if (deadLetterTopic !== undefined && (task.deadLetterTopic ?? deadLetterTopic) !== deadLetterTopic)
    throw new StreamsError(
      'config',
      `onFailure: the application already has the dead letter topic ${task.deadLetterTopic}`,
    )
  const handlers = (
    ['deserializationExceptionHandler', 'processingExceptionHandler', 'productionExceptionHandler'] as const
  ).map((name) => [name, task[name] === fail ? logAndContinue : task[name]])
  return {
    ...(deadLetterTopic !== undefined && {
      ...Object.fromEntries(handlers),
      deadLetterTopic,
      lateRecordTopic: task.lateRecordTopic ?? deadLetterTopic,
    }),
    ...(http?.stores !== undefined && host === undefined && { applicationServer: chooseAdvertised(http) }),
  }
}

export function toServerOptions(http: HttpOptions): QueryServerOptions {
  const { port, host = '127.0.0.1', stores = [], ...others } = http
  if (!(Number.isInteger(port) && port > 0 && port < 65_536))
    throw new StreamsError('config', `http.port: expected a number from 1 to 65535, not ${JSON.stringify(port)}`)
  return { ...others, stores, monitoring: true, listener: { host, port } }
}

function chooseAdvertised(http: HttpOptions): string {
  const { host, port } = toServerOptions(http).listener!
  if (ANY_ADDRESS.includes(host))
    throw new StreamsError(
      'config',
      `http.host: other instances cannot forward queries to ${host}, so set applicationServer to this one's host:port`,
    )
  return `${host.includes(':') ? `[${host}]` : host}:${port}`
}
