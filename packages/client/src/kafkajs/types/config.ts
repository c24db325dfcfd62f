import type { Socket } from 'node:net'
import type { ConnectionOptions } from 'node:tls'
import type { logLevel } from './enumerations.ts'

/** Returns the bootstrap servers. It is called each time that a client connects. */
export type BrokersFunction = () => string[] | Promise<string[]>

/** The options of `new Kafka`. Times are in milliseconds. */
export interface KafkaConfig {
  /** The bootstrap servers as `host:port`, or a function that returns them. */
  brokers: string[] | BrokersFunction
  /** Enables TLS, with `true` or with the options of `tls.connect`. */
  ssl?: ConnectionOptions | boolean
  /** The SASL mechanism and credentials. */
  sasl?: SASLOptions | Mechanism
  /** The client's name in broker logs and quotas. Defaults to `kafkajs`. */
  clientId?: string
  /** The timeout for establishing a connection. Defaults to 1000. */
  connectionTimeout?: number
  /** The timeout of each SASL request. Defaults to 10000. */
  authenticationTimeout?: number
  /** How long before a SASL session expires to reauthenticate. Defaults to 10000. */
  reauthenticationThreshold?: number
  /** The timeout of a request. Defaults to 30000. */
  requestTimeout?: number
  /** Set to `false` to disable `requestTimeout`. */
  enforceRequestTimeout?: boolean
  /** The default retry options of producers, consumers and admins. */
  retry?: RetryOptions
  /** Creates the sockets, for example to use a proxy. It must apply `ssl` itself. */
  socketFactory?: ISocketFactory
  /** The log level. Defaults to INFO; the environment variable KAFKAJS_LOG_LEVEL overrides it. */
  logLevel?: logLevel
  /** Replaces the default logger, which writes JSON to the console. */
  logCreator?: logCreator
}

/** The retry count and exponential backoff of failed calls. Times are in milliseconds. */
export interface RetryOptions {
  /** The maximum backoff. Defaults to 30000. */
  maxRetryTime?: number
  /** The first backoff. Defaults to 300. */
  initialRetryTime?: number
  /** The jitter, as a fraction of the backoff. Defaults to 0.2. */
  factor?: number
  /** The factor by which the backoff grows. Defaults to 2. */
  multiplier?: number
  /** The maximum number of retries. Defaults to 5. */
  retries?: number
  /** Decides whether a consumer restarts after a retriable crash. By default it does. */
  restartOnFailure?: (error: Error) => Promise<boolean>
}

/** The arguments of a socket factory. The factory must call `onConnect` once the socket is connected. */
export interface ISocketFactoryArgs {
  host: string
  port: number
  ssl: ConnectionOptions
  onConnect: () => void
}

/** Creates the socket for a connection to a broker. */
export type ISocketFactory = (args: ISocketFactoryArgs) => Socket

/** The OAuth token that an `oauthBearerProvider` returns. */
export interface OauthbearerProviderResponse {
  value: string
}

type UserAndPassword = {
  username: string
  password: string
}

/** The credentials of each built-in SASL mechanism. */
export type SASLMechanismOptionsMap = {
  plain: UserAndPassword
  'scram-sha-256': UserAndPassword
  'scram-sha-512': UserAndPassword
  aws: { authorizationIdentity: string; accessKeyId: string; secretAccessKey: string; sessionToken?: string }
  oauthbearer: { oauthBearerProvider: () => Promise<OauthbearerProviderResponse> }
}

/** The name of a built-in SASL mechanism. */
export type SASLMechanism = keyof SASLMechanismOptionsMap
/** The named SASL mechanism and its credentials. */
export type SASLMechanismOptions<Name> = Name extends SASLMechanism
  ? { mechanism: Name } & SASLMechanismOptionsMap[Name]
  : never
/** A built-in SASL mechanism and its credentials. */
export type SASLOptions = SASLMechanismOptions<SASLMechanism>

/** The request of a custom SASL mechanism. */
export type SaslAuthenticationRequest = {
  encode: () => Buffer | Promise<Buffer>
}

/** The decoder of the response to a custom SASL mechanism. */
export type SaslAuthenticationResponse<Result> = {
  decode: (rawResponse: Buffer) => Buffer | Promise<Buffer>
  parse: (data: Buffer) => Result
}

/** One exchange of a custom SASL mechanism. The encoded request must start with its length as an int32. */
export type SaslAuthenticateArgs<Result> = {
  request: SaslAuthenticationRequest
  response?: SaslAuthenticationResponse<Result>
}

/** Runs the exchanges of a custom SASL mechanism on one connection. */
export type Authenticator = {
  authenticate: () => Promise<void>
}

/** The broker address, logger and transport that a custom SASL mechanism receives. */
export type AuthenticationProviderArgs = {
  host: string
  port: number
  logger: Logger
  saslAuthenticate: <Result>(args: SaslAuthenticateArgs<Result>) => Promise<Result | undefined>
}

/** A custom SASL mechanism. */
export type Mechanism = {
  mechanism: string
  authenticationProvider: (args: AuthenticationProviderArgs) => Authenticator
}

/** The message, timestamp and extra fields of a log entry. */
export interface LoggerEntryContent {
  readonly timestamp: string
  readonly message: string
  // biome-ignore lint/suspicious/noExplicitAny: callers may add any field
  [key: string]: any
}

/** A log entry as a `logCreator` receives it. */
export interface LogEntry {
  namespace: string
  level: logLevel
  label: string
  log: LoggerEntryContent
}

/** Creates the function that writes log entries. */
export type logCreator = (logLevel: logLevel) => (entry: LogEntry) => void

/** A logger with levels and namespaces. */
export type Logger = {
  info: (message: string, extra?: object) => void
  error: (message: string, extra?: object) => void
  warn: (message: string, extra?: object) => void
  debug: (message: string, extra?: object) => void
  namespace: (namespace: string, logLevel?: logLevel) => Logger
  setLogLevel: (logLevel: logLevel) => void
}
