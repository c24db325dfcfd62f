import { shareClass } from './shared-class.ts'

/** What a connector knows about a failure. The worker decides whether and when to try again. */
export interface FailureOptions extends ErrorOptions {
  /** Defaults to the class of the cause. A RetriableError is never permanent. */
  readonly failureClass?: 'outage' | 'login' | 'permanent' | undefined
  /** The delay before the next attempt, if the connector has a setting for it. */
  readonly retryDelayMs?: number | undefined
  /**
   * The connector's limit of consecutive retries, with the name of its setting. A negative count means no limit. An outage
   * outlasts the limit, unless the connector's config has that setting or `task.restart.on` is `never`.
   */
  readonly retryLimit?: { readonly setting: string; readonly count: number } | undefined
}

/** The base class of errors thrown by connectors, converters and transforms. */
export class ConnectError extends Error {
  static {
    shareClass(ConnectError, 'ConnectError')
  }

  /**
   * The name of the equivalent Java exception. Dead letter records carry it in a header, and existing consumers expect
   * these names.
   */
  readonly javaClass: string
  declare readonly failureClass?: FailureOptions['failureClass']
  declare readonly retryDelayMs?: FailureOptions['retryDelayMs']
  declare readonly retryLimit?: FailureOptions['retryLimit']

  constructor(message: string, options: FailureOptions & { readonly javaClass?: string } = {}) {
    super(message, options)
    // The bundler puts an underscore before the name of a class that refers to itself.
    this.name = new.target.name.replace(/^_/, '')
    this.javaClass = options.javaClass ?? 'org.apache.kafka.connect.errors.ConnectException'
    if (options.failureClass !== undefined) this.failureClass = options.failureClass
    if (options.retryDelayMs !== undefined) this.retryDelayMs = options.retryDelayMs
    if (options.retryLimit !== undefined) this.retryLimit = options.retryLimit
  }
}

/** A temporary failure. The worker retries the operation that threw it. */
export class RetriableError extends ConnectError {
  static {
    shareClass(RetriableError, 'RetriableError')
  }

  constructor(message: string, options: FailureOptions = {}) {
    super(message, { ...options, javaClass: 'org.apache.kafka.connect.errors.RetriableException' })
  }
}

/** Thrown for data that does not match its schema, or that a converter or transform cannot process. */
export class DataError extends ConnectError {
  static {
    shareClass(DataError, 'DataError')
  }

  constructor(message: string, options: ErrorOptions & { readonly javaClass?: string } = {}) {
    super(message, { javaClass: 'org.apache.kafka.connect.errors.DataException', ...options })
  }
}

/** Thrown for an invalid schema, such as a struct with two fields of the same name. */
export class SchemaError extends DataError {
  static {
    shareClass(SchemaError, 'SchemaError')
  }

  constructor(message: string, options: ErrorOptions = {}) {
    super(message, { ...options, javaClass: 'org.apache.kafka.connect.errors.SchemaBuilderException' })
  }
}

/** Thrown for missing or invalid settings. */
export class ConfigError extends ConnectError {
  static {
    shareClass(ConfigError, 'ConfigError')
  }

  constructor(message: string, options: ErrorOptions = {}) {
    super(message, { ...options, javaClass: 'org.apache.kafka.common.config.ConfigException' })
  }
}
