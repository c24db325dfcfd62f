import { ConfigError } from '@ottla/connect-data'
import { RegistryClient, type RegistryClientOptions, type SerdeOptions, type SubjectStrategy } from '@ottla/serdes'
import { type ConfigDef, type ConfigKey, type Properties, parseConfig } from '../config/config-def.ts'
import { type Original, originalSetting } from '../config/original-settings.ts'
import { withPrefix } from '../config/properties.ts'
import { exactValues } from '../converters/json/json-settings.ts'
import { defaultPlatform } from '../define/context.ts'
import { tlsSource } from '../rest/rest-tls.ts'

/**
 * Defines a Confluent setting that would change the output but is not implemented. Only its default value is accepted.
 */
export const unsupported = (defaultValue: boolean) =>
  ({
    type: 'BOOLEAN',
    default: defaultValue,
    importance: 'LOW',
    doc: `Not supported yet: it has to be ${defaultValue}.`,
    check: (value: boolean) => (value === defaultValue ? undefined : `only ${defaultValue} is supported`),
  }) as const satisfies ConfigKey

export const scrubSetting = {
  type: 'BOOLEAN',
  default: false,
  importance: 'MEDIUM',
  doc: 'Whether to replace characters that the format does not allow in names: `unit price` becomes `unit_price`.',
} as const satisfies ConfigKey

const strategies: Readonly<Record<string, SubjectStrategy | 'Associated'>> = {
  'io.confluent.kafka.serializers.subject.TopicNameStrategy': 'TopicName',
  'io.confluent.kafka.serializers.subject.RecordNameStrategy': 'RecordName',
  'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy': 'TopicRecordName',
  'io.confluent.kafka.serializers.subject.AssociatedNameStrategy': 'Associated',
}

const strategy = (part: string) =>
  ({
    type: 'CLASS',
    default: 'io.confluent.kafka.serializers.subject.TopicNameStrategy',
    importance: 'MEDIUM',
    doc: `How subjects are named for ${part} schemas.`,
    check: (name: string) =>
      Object.hasOwn(strategies, name) ? undefined : `it has to be one of ${Object.keys(strategies).join(', ')}`,
    recommended: Object.keys(strategies),
  }) as const satisfies ConfigKey

/** The settings that all Schema Registry converters share, under Confluent's names. */
export const registrySettings = {
  'schema.registry.url': {
    type: 'LIST',
    importance: 'HIGH',
    doc: 'The URLs of the Schema Registry nodes.',
    check: (urls: readonly string[]) => (urls.length > 0 ? undefined : 'it has to name at least one address'),
  },
  'auto.register.schemas': {
    type: 'BOOLEAN',
    default: true,
    importance: 'MEDIUM',
    doc: 'Whether to register a schema that the subject does not have yet.',
  },
  'use.latest.version': {
    type: 'BOOLEAN',
    default: false,
    importance: 'LOW',
    doc: "Whether to write with the subject's latest schema instead of the record's own schema.",
  },
  'latest.compatibility.strict': {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    doc: 'With use.latest.version: whether the latest schema must be backward compatible with the schema of the record.',
  },
  'use.schema.id': {
    type: 'INT',
    default: -1,
    importance: 'LOW',
    doc: "The ID of a registered schema to write with instead of the record's own schema, if auto.register.schemas is false.",
  },
  'id.compatibility.strict': {
    type: 'BOOLEAN',
    default: true,
    importance: 'LOW',
    doc: 'With use.schema.id: whether that schema must be backward compatible with the schema of the record.',
  },
  'latest.cache.ttl.sec': {
    type: 'INT',
    default: -1,
    importance: 'LOW',
    doc: 'How long the latest schema of a subject is cached. -1 caches it until the task stops.',
  },
  'normalize.schemas': {
    type: 'BOOLEAN',
    default: false,
    importance: 'LOW',
    doc: 'Whether the registry treats schemas that differ only in order and formatting as the same.',
  },
  'ignore.default.for.nullables': {
    type: 'BOOLEAN',
    default: false,
    importance: 'MEDIUM',
    doc: "Whether a null in an optional field stays null, instead of being replaced with the field's default.",
  },
  'exact.values': exactValues,
  'key.subject.name.strategy': strategy('key'),
  'value.subject.name.strategy': strategy('value'),
  'basic.auth.credentials.source': {
    type: 'STRING',
    default: 'URL',
    importance: 'MEDIUM',
    doc: 'Where the registry credentials come from: URL, or USER_INFO for the setting basic.auth.user.info.',
    check: (source: string) =>
      source === 'URL' || source === 'USER_INFO' ? undefined : 'only URL and USER_INFO are supported',
    recommended: ['URL', 'USER_INFO'],
  },
  'basic.auth.user.info': {
    type: 'PASSWORD',
    default: '',
    importance: 'MEDIUM',
    doc: 'The credentials for the registry, as user:password.',
  },
  'bearer.auth.token': {
    type: 'PASSWORD',
    default: null,
    importance: 'MEDIUM',
    doc: 'A bearer token for the registry.',
  },
  'schema.registry.ssl.truststore.certificates': {
    type: 'PASSWORD',
    default: null,
    importance: 'MEDIUM',
    doc: 'The CA certificates to trust for the registry, in PEM format.',
  },
  'schema.registry.ssl.truststore.location': {
    type: 'STRING',
    default: null,
    importance: 'LOW',
    doc: 'A JKS, PKCS #12 or PEM file with the CA certificates to trust for the registry.',
  },
} as const satisfies ConfigDef

const { fixed, noEffect, supported, unsupported: rejected } = originalSetting
const cache = noEffect('The caches have fixed sizes.')
const prefixId = fixed('io.confluent.kafka.serializers.schema.id.PrefixSchemaIdSerializer')
const dualId = fixed('io.confluent.kafka.serializers.schema.id.DualSchemaIdDeserializer')

/** The settings that all of Confluent's registry converters have, and that `registrySettings` does not declare. */
export const otherRegistrySettings: Original['settings'] = {
  'schema.registry.ssl.*': supported("Kafka's key store, trust store, protocol and host name verification settings."),
  'schema.registry.basic.auth.user.info': rejected('Set basic.auth.user.info.'),
  'bearer.auth.credentials.source': fixed('STATIC_TOKEN', 'Set bearer.auth.token.'),
  'bearer.auth.*': rejected('Set bearer.auth.token.'),
  'use.latest.with.metadata': rejected('Set use.schema.id.'),
  'use.schema.guid': rejected('Set use.schema.id.'),
  'context.name.strategy': fixed('io.confluent.kafka.serializers.context.NullContextNameStrategy'),
  'key.schema.id.serializer': prefixId,
  'value.schema.id.serializer': prefixId,
  'key.schema.id.deserializer': dualId,
  'value.schema.id.deserializer': dualId,
  'propagate.schema.tags': fixed('false'),
  'schema.reflection': fixed('false'),
  'schema.format': rejected(),
  'rule.*': rejected('Converters have no settings for data contract rules.'),
  'proxy.*': rejected('Converters connect to the registry directly.'),
  'schema.registry.proxy.*': rejected('Converters connect to the registry directly.'),
  'request.header.*': supported('An HTTP header for requests to the registry.'),
  'http.connect.timeout.ms': noEffect('A registry node has 10 seconds to respond.'),
  'http.read.timeout.ms': noEffect('A registry node has 10 seconds to respond.'),
  'max.retries': noEffect('A request is retried three times, and then according to errors.retry.timeout.'),
  'retries.*': noEffect('The backoff between retries is 1 to 20 seconds.'),
  'max.schemas.per.subject': cache,
  'latest.cache.size': cache,
  'schemas.cache.config': cache,
}

/** Creates the registry client and the serde options from a converter's settings. */
export function serdeOptions(properties: Properties, isKey: boolean): SerdeOptions {
  const config = parseConfig(registrySettings, properties)
  const userInfo = config['basic.auth.credentials.source'] === 'USER_INFO' ? config['basic.auth.user.info'] : undefined
  const colon = userInfo?.indexOf(':') ?? 0
  if (colon < 0) throw new ConfigError('basic.auth.user.info has no colon between the name and the password')
  const token = config['bearer.auth.token']
  const { 'use.schema.id': schemaId, 'latest.cache.ttl.sec': latestTtlSeconds } = config
  const name = config[isKey ? 'key.subject.name.strategy' : 'value.subject.name.strategy']
  try {
    const registry = new RegistryClient({
      urls: config['schema.registry.url'],
      ...(userInfo !== undefined && { username: userInfo.slice(0, colon), password: userInfo.slice(colon + 1) }),
      ...(token !== null && { token }),
      ...tlsOf(withPrefix(properties, 'schema.registry.')),
      headers: withPrefix(properties, 'request.header.') as Record<string, string>,
    })
    return {
      registry,
      autoRegister: config['auto.register.schemas'],
      useLatest: config['use.latest.version'],
      isChecked: config[schemaId < 0 ? 'latest.compatibility.strict' : 'id.compatibility.strict'],
      normalize: config['normalize.schemas'],
      ...(schemaId >= 0 && !config['auto.register.schemas'] && { schemaId }),
      ...(latestTtlSeconds >= 0 && { latestTtlMs: latestTtlSeconds * 1000 }),
      subjects: strategies[name]!,
    }
  } catch (cause) {
    throw new ConfigError(`schema.registry.url is not valid: ${(cause as Error).message}`, { cause })
  }
}

function tlsOf(settings: Properties): Pick<RegistryClientOptions, 'tls'> {
  const given = Object.entries(settings).filter(
    ([name, value]) => name.startsWith('ssl.') && (value !== '' || name.endsWith('.algorithm')),
  )
  if (given.length === 0) return {}
  const source = tlsSource(Object.fromEntries(given), defaultPlatform().disk)
  return { tls: () => source.options() }
}
