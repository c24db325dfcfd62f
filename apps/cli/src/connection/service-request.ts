import { KafkaError } from '@ottla/protocol'
import { type ConnectAccess, requestService, ServiceResponseError } from './connect-api.ts'

const SERVERS = { connect: 'a Connect worker', tables: 'a table server', sql: 'a SQL server' }

/** Returns a function that sends a request without a body, and parses the response. `urlFlag` is for its advice. */
export function serviceRequest(service: keyof typeof SERVERS, access: ConnectAccess, urlFlag: string) {
  const server = { name: SERVERS[service], advice: `use ${urlFlag} URL for another address` }
  return async (method: string, path: `/${string}`): Promise<unknown> =>
    JSON.parse((await requestService(server, access, `${method} ${path}`)) || '{}')
}

export function isRefused(error: unknown): boolean {
  return error instanceof Error && ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED' || isRefused(error.cause))
}

/** Whether the user has logged in, but may see nothing of a service. */
export function isForbidden(error: unknown): boolean {
  if (error instanceof ServiceResponseError) return error.status === 403
  if (error instanceof KafkaError) return error.errorName === 'CLUSTER_AUTHORIZATION_FAILED'
  return error instanceof Error && isForbidden(error.cause)
}
