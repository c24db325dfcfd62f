import { maskUrlPasswords, messageOf } from '@ottla/platform'
import { fetchService, jsonRequest } from '@ottla/platform/internal/fetch-service'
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
        const timeoutMs = settings.get('ksql.connect.request.timeout.ms')
        return await fetchService(url + path, jsonRequest(method, authorization, body), { timeoutMs })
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
