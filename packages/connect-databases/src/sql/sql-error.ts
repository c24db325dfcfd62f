import { ConnectError, type FailureOptions, RetriableError } from '@ottla/connect'
import { addRemedy } from '@ottla/connect/internal/error-text'

/**
 * How a caller should handle a database failure:
 *
 * - `transient`: retry. The connection broke, a lock timed out, or the server is full or starting.
 * - `row`: skip the row. A value or a constraint is at fault.
 * - `reference`: retry, then skip the row. A foreign key's parent row may still arrive.
 * - `other`: fail. The settings, the permissions or the table must be fixed.
 */
export type FailureKind = 'transient' | 'row' | 'reference' | 'other'

interface SqlErrorOptions extends FailureOptions {
  readonly kind: FailureKind
  /** The SQLSTATE or the driver's own code. */
  readonly code?: string | undefined
  /** The index of the bind parameter that the database rejected. */
  readonly valueIndex?: number | undefined
}

export class SqlError extends ConnectError {
  readonly kind: FailureKind
  readonly code: string | undefined
  readonly valueIndex: number | undefined

  constructor(message: string, { kind, code, valueIndex, ...options }: SqlErrorOptions) {
    super(message, {
      ...options,
      failureClass: kind === 'transient' ? 'outage' : (options.failureClass ?? 'permanent'),
      javaClass: 'java.sql.SQLException',
    })
    this.kind = kind
    this.code = code
    this.valueIndex = valueIndex
  }

  /** Returns the same failure with another message. It keeps the classification, on which the worker's retries depend. */
  reword(message: string): SqlError {
    const { kind, code, failureClass } = this
    return new SqlError(message, { kind, code, failureClass })
  }
}

export function isTransient(error: unknown): error is SqlError {
  return error instanceof SqlError && error.kind === 'transient'
}

/** Adds a connector's retry settings to an outage or a rejected login, for the worker. Other errors are unchanged. */
export function withRetrySettings(cause: unknown, retry: Pick<FailureOptions, 'retryDelayMs' | 'retryLimit'>): unknown {
  if (!(cause instanceof SqlError) || cause.failureClass === 'permanent') return cause
  // Like a password, TLS settings that have never worked are wrong, and waiting would hide that.
  if (/SSL|TLS|CERT|UNABLE_TO_VERIFY/.test(cause.code ?? '') || cause.message.includes('does not support SSL'))
    return new ConnectError(cause.message, { cause, failureClass: 'login', ...retry })
  return new (cause.kind === 'transient' ? RetriableError : ConnectError)(cause.message, { cause, ...retry })
}

/** Returns a rejection handler that adds what failed, and optionally what to do, to the message of an SqlError. */
export function explainFailure(action: string, advice?: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof SqlError) || error.kind === 'transient') throw error
    const message = `${action}: ${error.message}`
    throw error.reword(advice === undefined ? message : addRemedy(message, advice))
  }
}

export function messageOf(error: unknown): string {
  // When all addresses of a host fail, Node throws an AggregateError with an empty message.
  if (error instanceof AggregateError) return error.errors.map(messageOf).join('; ')
  return error instanceof Error ? error.message : String(error)
}

/** The codes of PostgreSQL and MySQL for an unknown column or table. */
const UNKNOWN_NAME = /^(42703|42P01|1054|1146)$/

/** Handles the failure of a query that was built from the catalog. If DDL has outdated it, a new attempt will succeed. */
export function retryAfterSchemaChange(error: unknown): never {
  if (!(error instanceof SqlError && UNKNOWN_NAME.test(error.code ?? ''))) throw error
  throw new SqlError(`a table changed during its snapshot: ${error.message}`, { kind: 'transient', code: error.code })
}

/** For an optional query of the catalog, which a user may lack the privileges for, and a compatible server the tables. */
export function ignoreRejection(error: unknown): undefined {
  if (error instanceof SqlError && error.failureClass === 'permanent') return undefined
  throw error
}
