export { type Credentials, createPasswordCheck, parseAuthorization, unauthorized } from './credentials.ts'
export { type EventStream, formatEvent, openEventStream, type ServerSentEvent } from './event-stream.ts'
export { LoginCache, type LoginCacheOptions } from './login-cache.ts'
export { type Api, explainSchemaError, mountApi, setBodyFormat } from './mount-api.ts'
export {
  type Call,
  HttpResponse,
  type Method,
  type Operation,
  type Route,
  route,
  type Schema,
  statusOf,
} from './route.ts'
