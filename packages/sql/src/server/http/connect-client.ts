import { maskUrlPasswords, messageOf } from '@ottla/platform'
import type { ConnectApi } from '../service-context.ts'
import { ServiceError } from '../service-error.ts'
import type { SqlSettings } from '../settings/sql-settings.ts'

/** Returns the client of the worker at `ksql.connect.url`, or undefined if that setting is empty. */
export function createConnectClient(settings: SqlSettings): ConnectApi | undefined {
  const url = settings.get('ksql.connect.url').replace(/\/$/, '')
  if (url === '') return undefined
  return {
    async request(method, path, { authorization }, body) {
      // Whatever listens at the default address would get the user's password, and might not check that user's permissions.
      if (authorization !== undefined && !settings.isGiven('ksql.connect.url')) {
        throw new ServiceError(
          'badStatement',
          'A server with logins has no default Connect worker. Set ksql.connect.url.',
        )
      }
      try {
        const response = await fetch(url + path, {
          method,
          headers: {
            ...(authorization !== undefined && { authorization }),
            ...(body && { 'content-type': 'application/json' }),
          },
          body: body === undefined ? null : JSON.stringify(body),
          redirect: 'error',
          signal: AbortSignal.timeout(settings.get('ksql.connect.request.timeout.ms')),
        })
        const text = await response.text()
        const isJson = text !== '' && response.headers.get('content-type')?.includes('json')
        return { status: response.status, body: isJson ? JSON.parse(text) : undefined }
      } catch (cause) {
        const reason = messageOf((cause as Error).cause ?? cause)
        throw new ServiceError(
          'badGateway',
          maskUrlPasswords(`Connect at ${url} did not respond: ${reason}. Check ksql.connect.url.`),
          { cause },
        )
      }
    },
  }
}
