/** The JSON of an error response. */
export interface ErrorBody {
  readonly error_code: number
  readonly message: string
  readonly code?: string
  readonly position?: { readonly line: number; readonly column: number }
  readonly statementText?: string
}

/** The server rejected a request, or a query failed while it ran. */
export class SqlServerError extends Error {
  override readonly name = 'SqlServerError'
  /** The REST API's `error_code`, such as 40001. Its first three digits are the HTTP status. */
  readonly errorCode: number
  /** The cause for which a statement was rejected, such as `unknown-column`. */
  readonly code: string | undefined
  readonly position: ErrorBody['position']
  readonly statementText: string | undefined

  constructor(body: ErrorBody) {
    super(body.message)
    this.errorCode = body.error_code
    this.code = body.code
    this.position = body.position
    this.statementText = body.statementText
  }
}

/** The server could not be reached, or its response was cut off or invalid. A statement may have run nevertheless. */
export class SqlConnectionError extends Error {
  override readonly name = 'SqlConnectionError'
}
