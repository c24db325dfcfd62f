import type { LogFields, Logger, LogLevel } from '@ottla/platform'
import { type FastifyBaseLogger, type FastifyServerOptions, LogController } from 'fastify'

export type HttpLogger = Pick<Logger, 'error'> & Partial<Pick<Logger, LogLevel>>

/**
 * Returns the options that make Fastify, its plug-ins and `request.log` write to the server's logger. Fastify does not get
 * the pino instance behind that logger, because it would bypass the levels that operators set at run time.
 */
export function shareLogger(logger: HttpLogger) {
  return {
    loggerInstance: adapt(logger, {}),
    logController: new ProblemsOnly({ disableRequestLogging: true }),
    // A child logger for each request would cost time, and add only a request number.
    childLoggerFactory: (parent) => parent,
  } satisfies FastifyServerOptions
}

/** The servers report their own start and stop. The error of a malformed request has its bytes, with any credentials. */
class ProblemsOnly extends LogController {
  override serverListening(): void {}
  override serviceUnavailable(): void {}
  override clientError(): void {}
}

function adapt(logger: HttpLogger, bound: LogFields): FastifyBaseLogger {
  const at = (level: LogLevel) => (first: unknown, second?: string) => {
    const given = first instanceof Error ? { err: first } : first
    const { err, ...fields }: LogFields = typeof given === 'object' ? { ...bound, ...given } : bound
    const error = err instanceof Error ? removeQueries(err.stack ?? err.message) : err
    const message = typeof first === 'string' ? first : (second ?? 'the HTTP server reported a problem')
    logger[level]?.({ error, ...fields }, removeQueries(message))
  }
  return {
    level: 'trace',
    fatal: at('error'),
    error: at('error'),
    warn: at('warn'),
    info: at('info'),
    debug: at('debug'),
    trace: at('trace'),
    silent: () => undefined,
    child: (fields) => adapt(logger, { ...bound, ...fields }),
  }
}

/** Fastify's messages quote the URL of the request, whose query may contain an access token. */
function removeQueries(text: string): string {
  return text.replace(/\?\S*[^\s"]/g, '')
}
