/**
 * A request that is refused, with what the client is told. `errorCode` is the number in the body, where an API has more
 * of them than HTTP has statuses: 40401 is a kind of 404.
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
