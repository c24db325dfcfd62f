import type * as declared from './types/enumerations.ts'

/** The compression codecs that `send` accepts. */
export const CompressionTypes = {
  None: 0,
  GZIP: 1,
  Snappy: 2,
  LZ4: 3,
  ZSTD: 4,
} as unknown as typeof declared.CompressionTypes
export type CompressionTypes = declared.CompressionTypes
export declare namespace CompressionTypes {
  type None = declared.CompressionTypes.None
  type GZIP = declared.CompressionTypes.GZIP
  type Snappy = declared.CompressionTypes.Snappy
  type LZ4 = declared.CompressionTypes.LZ4
  type ZSTD = declared.CompressionTypes.ZSTD
}

/** The log levels, from `NOTHING` to `DEBUG`. */
export const logLevel = { NOTHING: 0, ERROR: 1, WARN: 2, INFO: 4, DEBUG: 5 } as unknown as typeof declared.logLevel
export type logLevel = declared.logLevel
export declare namespace logLevel {
  type NOTHING = declared.logLevel.NOTHING
  type ERROR = declared.logLevel.ERROR
  type WARN = declared.logLevel.WARN
  type INFO = declared.logLevel.INFO
  type DEBUG = declared.logLevel.DEBUG
}

/** The types of resource that an ACL applies to. */
export const AclResourceTypes = {
  UNKNOWN: 0,
  ANY: 1,
  TOPIC: 2,
  GROUP: 3,
  CLUSTER: 4,
  TRANSACTIONAL_ID: 5,
  DELEGATION_TOKEN: 6,
} as unknown as typeof declared.AclResourceTypes
export type AclResourceTypes = declared.AclResourceTypes
export declare namespace AclResourceTypes {
  type UNKNOWN = declared.AclResourceTypes.UNKNOWN
  type ANY = declared.AclResourceTypes.ANY
  type TOPIC = declared.AclResourceTypes.TOPIC
  type GROUP = declared.AclResourceTypes.GROUP
  type CLUSTER = declared.AclResourceTypes.CLUSTER
  type TRANSACTIONAL_ID = declared.AclResourceTypes.TRANSACTIONAL_ID
  type DELEGATION_TOKEN = declared.AclResourceTypes.DELEGATION_TOKEN
}

/** The operations that an ACL allows or denies. */
export const AclOperationTypes = {
  UNKNOWN: 0,
  ANY: 1,
  ALL: 2,
  READ: 3,
  WRITE: 4,
  CREATE: 5,
  DELETE: 6,
  ALTER: 7,
  DESCRIBE: 8,
  CLUSTER_ACTION: 9,
  DESCRIBE_CONFIGS: 10,
  ALTER_CONFIGS: 11,
  IDEMPOTENT_WRITE: 12,
} as unknown as typeof declared.AclOperationTypes
export type AclOperationTypes = declared.AclOperationTypes
export declare namespace AclOperationTypes {
  type UNKNOWN = declared.AclOperationTypes.UNKNOWN
  type ANY = declared.AclOperationTypes.ANY
  type ALL = declared.AclOperationTypes.ALL
  type READ = declared.AclOperationTypes.READ
  type WRITE = declared.AclOperationTypes.WRITE
  type CREATE = declared.AclOperationTypes.CREATE
  type DELETE = declared.AclOperationTypes.DELETE
  type ALTER = declared.AclOperationTypes.ALTER
  type DESCRIBE = declared.AclOperationTypes.DESCRIBE
  type CLUSTER_ACTION = declared.AclOperationTypes.CLUSTER_ACTION
  type DESCRIBE_CONFIGS = declared.AclOperationTypes.DESCRIBE_CONFIGS
  type ALTER_CONFIGS = declared.AclOperationTypes.ALTER_CONFIGS
  type IDEMPOTENT_WRITE = declared.AclOperationTypes.IDEMPOTENT_WRITE
}

/** Whether an ACL allows or denies its operation. */
export const AclPermissionTypes = {
  UNKNOWN: 0,
  ANY: 1,
  DENY: 2,
  ALLOW: 3,
} as unknown as typeof declared.AclPermissionTypes
export type AclPermissionTypes = declared.AclPermissionTypes
export declare namespace AclPermissionTypes {
  type UNKNOWN = declared.AclPermissionTypes.UNKNOWN
  type ANY = declared.AclPermissionTypes.ANY
  type DENY = declared.AclPermissionTypes.DENY
  type ALLOW = declared.AclPermissionTypes.ALLOW
}

/** How an ACL matches resource names. */
export const ResourcePatternTypes = {
  UNKNOWN: 0,
  ANY: 1,
  MATCH: 2,
  LITERAL: 3,
  PREFIXED: 4,
} as unknown as typeof declared.ResourcePatternTypes
export type ResourcePatternTypes = declared.ResourcePatternTypes
export declare namespace ResourcePatternTypes {
  type UNKNOWN = declared.ResourcePatternTypes.UNKNOWN
  type ANY = declared.ResourcePatternTypes.ANY
  type MATCH = declared.ResourcePatternTypes.MATCH
  type LITERAL = declared.ResourcePatternTypes.LITERAL
  type PREFIXED = declared.ResourcePatternTypes.PREFIXED
}

/** The types of resource that have settings. */
export const ConfigResourceTypes = {
  UNKNOWN: 0,
  TOPIC: 2,
  BROKER: 4,
  BROKER_LOGGER: 8,
} as unknown as typeof declared.ConfigResourceTypes
export type ConfigResourceTypes = declared.ConfigResourceTypes
export declare namespace ConfigResourceTypes {
  type UNKNOWN = declared.ConfigResourceTypes.UNKNOWN
  type TOPIC = declared.ConfigResourceTypes.TOPIC
  type BROKER = declared.ConfigResourceTypes.BROKER
  type BROKER_LOGGER = declared.ConfigResourceTypes.BROKER_LOGGER
}

/** Where the value of a setting is defined. */
export const ConfigSource = {
  UNKNOWN: 0,
  TOPIC_CONFIG: 1,
  DYNAMIC_BROKER_CONFIG: 2,
  DYNAMIC_DEFAULT_BROKER_CONFIG: 3,
  STATIC_BROKER_CONFIG: 4,
  DEFAULT_CONFIG: 5,
  DYNAMIC_BROKER_LOGGER_CONFIG: 6,
} as unknown as typeof declared.ConfigSource
export type ConfigSource = declared.ConfigSource
export declare namespace ConfigSource {
  type UNKNOWN = declared.ConfigSource.UNKNOWN
  type TOPIC_CONFIG = declared.ConfigSource.TOPIC_CONFIG
  type DYNAMIC_BROKER_CONFIG = declared.ConfigSource.DYNAMIC_BROKER_CONFIG
  type DYNAMIC_DEFAULT_BROKER_CONFIG = declared.ConfigSource.DYNAMIC_DEFAULT_BROKER_CONFIG
  type STATIC_BROKER_CONFIG = declared.ConfigSource.STATIC_BROKER_CONFIG
  type DEFAULT_CONFIG = declared.ConfigSource.DEFAULT_CONFIG
  type DYNAMIC_BROKER_LOGGER_CONFIG = declared.ConfigSource.DYNAMIC_BROKER_LOGGER_CONFIG
}
