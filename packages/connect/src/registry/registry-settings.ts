import { RegistryClient, type SerdeOptions, type SubjectStrategy } from '@ottla/serdes'
import type { ConfigDef, ConfigKey, ConfigOf } from '../config/config-def.ts'
import { ConfigError } from '../errors.ts'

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
    check: (urls: readonly string[]) => (urls.length > 0 ? undefined : 'it has to name one address at least'),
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
    doc: 'Not supported. Put the certificates in schema.registry.ssl.truststore.certificates.',
    check: (location: string | null) =>
      location === null
        ? undefined
        : 'files are not read; put the certificates into schema.registry.ssl.truststore.certificates',
  },
} as const satisfies ConfigDef

/** Creates the registry client and the serde options from a converter's settings. */
export function serdeOptions(config: ConfigOf<typeof registrySettings>, isKey: boolean): SerdeOptions {
  const userInfo = config['basic.auth.credentials.source'] === 'USER_INFO' ? config['basic.auth.user.info'] : undefined
  const colon = userInfo?.indexOf(':') ?? 0
  if (colon < 0) throw new ConfigError('basic.auth.user.info has no colon between the name and the password')
  const token = config['bearer.auth.token']
  const authorities = config['schema.registry.ssl.truststore.certificates']
  const name = config[isKey ? 'key.subject.name.strategy' : 'value.subject.name.strategy']
  try {
    const registry = new RegistryClient({
      urls: config['schema.registry.url'],
      ...(userInfo !== undefined && { username: userInfo.slice(0, colon), password: userInfo.slice(colon + 1) }),
      ...(token !== null && { token }),
      ...(authorities !== null && { authorities }),
    })
    return {
      registry,
      autoRegister: config['auto.register.schemas'],
      useLatest: config['use.latest.version'],
      isChecked: config['latest.compatibility.strict'],
      subjects: strategies[name]!,
    }
  } catch (cause) {
    throw new ConfigError(`schema.registry.url is not valid: ${(cause as Error).message}`, { cause })
  }
}
