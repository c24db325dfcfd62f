/**
 * An HTTP error whose message is sent to the client. `errorCode` is the `error_code` in the body, which can refine the
 * status: 40401 is a kind of 404.
 */
export class HttpError extends Error {
  readonly statusCode: number
  readonly errorCode: number
  /** Added to the response, such as `www-authenticate` or `retry-after`. */
  readonly headers: Readonly<Record<string, string>> | undefined

  constructor(
    statusCode: number,
    message: string,
    options: ErrorOptions & { errorCode?: number; headers?: Readonly<Record<string, string>> } = {},
  ) {
    super(message, options)
    this.name = 'HttpError'
    this.statusCode = statusCode
    this.errorCode = options.errorCode ?? statusCode
    this.headers = options.headers
  }
}
