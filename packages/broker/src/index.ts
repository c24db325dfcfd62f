export {
  type BrokerConfig,
  type ConfigWarning,
  formatListener,
  type ListenerAddress,
  type ParsedBrokerConfig,
  parseBrokerConfig,
  STANDARD_AUTHORIZER,
  singleNodeSettings,
  withoutZooKeeper,
} from '@ottla/broker-config'
export { MetadataError, type MetadataErrorKind } from '@ottla/metadata'
export type {
  AuthenticatedClient,
  AuthenticationEvent,
  AuthenticationHooks,
} from './authentication/authentication-hooks.ts'
export { Broker } from './broker.ts'
export { loadHandlers } from './handlers/index.ts'
export type { Health } from './monitoring/health.ts'
export { processMetrics } from './monitoring/node-metrics.ts'
export type { BrokerOptions } from './node/broker-options.ts'
export type { OpenListener } from './node/node-listeners.ts'
export type { LinkRegistries, RegistryApi } from './schemas/link-registries.ts'
export type { RegistryPlace } from './schemas/registry-place.ts'
export { registryPlaceOf } from './schemas/registry-place.ts'
export type { SchemaIds, SchemaPlace, SubjectStrategy } from './schemas/schema-ids.ts'
export type {
  AclOperation,
  Action,
  AuthorizableRequest,
  Authorizer,
  Decision,
  ResourceType,
} from './security/authorizer.ts'
export type { AuthorizeFunction } from './security/custom-authorizer.ts'
export type { InterceptedRequest, RequestInterceptor } from './server/interceptor.ts'
export { ListenError } from './server/socket-server.ts'
export { type Collector, collectorOf } from './telemetry/collector.ts'
export type { ClientMetricsPush, RequestSummary, TelemetrySink } from './telemetry/telemetry-sink.ts'
