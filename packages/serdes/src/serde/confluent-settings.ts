import { NodeClock, NodeDisk } from '@ottla/platform/node'
import { clientCredentialsTokens, type TlsSettings, TlsSource } from '@ottla/security'
import type { PerPart } from './per-part.ts'
import { RegistryClient, type RegistryClientOptions } from './registry-client.ts'
import type { SerdeOptions } from './schema-options.ts'
import type { SubjectStrategy } from './subject-names.ts'

/** Settings in the form of a Java client's properties. They may include producer or consumer settings. */
export type ConfluentSettings = Readonly<Record<string, unknown>>

/** The result of `serdeOptions`: `SerdeOptions` plus options specific to Protobuf and JSON Schema. */
export interface ConfluentSerdeOptions extends SerdeOptions {
  /**
   * For Protobuf, the subject of an imported file such as `shop/money.proto`: its name (`Default`) or `shop.money`
   * (`Qualified`).
   */
  readonly importSubjects?: 'Default' | 'Qualified'
  /** For JSON Schema, whether values are validated against the schema. */
  readonly isValidated?: boolean
}

/**
 * Converts the settings of Confluent's serializers to serde options, with Confluent's defaults. Unrelated settings,
 * such as `bootstrap.servers`, are ignored. Throws a `TypeError` for an unsupported value.
 *
 * @example
 * ```ts
 * import { topic } from '@ottla/client'
 * import { avro, serdeOptions } from '@ottla/serdes'
 *
 * const options = serdeOptions({ 'schema.registry.url': 'http://localhost:8081', 'auto.register.schemas': false })
 * export const names = topic('names', { value: avro<string>({ ...options, schema: { type: 'string' } }) })
 * ```
 */
export function serdeOptions(settings: ConfluentSettings): ConfluentSerdeOptions {
  const read = new Settings(settings)
  read.rejectIfSet('proxy.host', 'proxies')
  read.rejectIfSet('bearer.auth.custom.provider.class', 'Java classes')
  read.classOf('context.name.strategy', { NullContextNameStrategy: undefined })
  const schemaId = read.integer('use.schema.id')
  const schemaGuid = read.text('use.schema.guid')
  const isFixed = (schemaId ?? schemaGuid) !== undefined
  const latestTtl = read.integer('latest.cache.ttl.sec')
  const latestWith = read.pairs('use.latest.with.metadata')
  const fallback = read.choice('subject.name.strategy.fallback.type', fallbacks)
  const importSubjects = read.classOf('reference.subject.name.strategy', importStrategies)
  const kafkaClusterId = read.text('subject.name.strategy.kafka.cluster.id')
  const isValidated = read.flag('json.fail.invalid.schema')
  const secret = read.text('rule.executors._default_.param.secret')
  return {
    registry: new RegistryClient(clientOptions(read)),
    autoRegister: read.flag('auto.register.schemas') ?? true,
    useLatest: read.flag('use.latest.version') ?? false,
    normalize: read.flag('normalize.schemas') ?? false,
    isChecked: read.flag(isFixed ? 'id.compatibility.strict' : 'latest.compatibility.strict') ?? true,
    subjects: read.perPart('subject.name.strategy', subjectStrategies),
    schemaIdIn: read.perPart('schema.id.serializer', idSerializers),
    ...(schemaId !== undefined && schemaId >= 0 && { schemaId }),
    ...(schemaGuid !== undefined && { schemaGuid }),
    ...(latestTtl !== undefined && latestTtl >= 0 && { latestTtlMs: latestTtl * 1000 }),
    ...(latestWith !== undefined && { latestWith }),
    ...(fallback !== undefined && { subjectsOtherwise: fallback }),
    ...(kafkaClusterId !== undefined && { kafkaClusterId }),
    ...(importSubjects !== undefined && { importSubjects }),
    ...(isValidated !== undefined && { isValidated }),
    ...(secret !== undefined && { rules: { secret } }),
  }
}

const fallbacks = { TOPIC: 'TopicName', RECORD: 'RecordName', TOPIC_RECORD: 'TopicRecordName', NONE: 'None' } as const
const subjectStrategies: Readonly<Record<string, SubjectStrategy | 'Associated'>> = {
  TopicNameStrategy: 'TopicName',
  RecordNameStrategy: 'RecordName',
  TopicRecordNameStrategy: 'TopicRecordName',
  AssociatedNameStrategy: 'Associated',
}
const idSerializers = { PrefixSchemaIdSerializer: 'prefix', HeaderSchemaIdSerializer: 'header' } as const
const importStrategies = {
  DefaultReferenceSubjectNameStrategy: 'Default',
  QualifiedReferenceSubjectNameStrategy: 'Qualified',
} as const

function clientOptions(read: Settings): RegistryClientOptions {
  const urls = read.text('schema.registry.url')
  if (urls === undefined) throw new TypeError('schema.registry.url is missing: the addresses of the registry')
  const timeoutMs = read.integer('http.read.timeout.ms')
  const retries = read.integer('max.retries')
  const retryPauseMs = read.integer('retries.wait.ms')
  const retryPauseMaxMs = read.integer('retries.max.wait.ms')
  const missing = read.integer('missing.id.cache.ttl.sec')
  const tls = tlsOf(read)
  const token = tokenOf(read)
  return {
    urls,
    headers: headersOf(read),
    ...(token === undefined ? loginOf(read) : { token }),
    ...(timeoutMs !== undefined && { timeoutMs }),
    ...(retries !== undefined && { retries }),
    ...(retryPauseMs !== undefined && { retryPauseMs }),
    ...(retryPauseMaxMs !== undefined && { retryPauseMaxMs }),
    ...(missing !== undefined && { missingTtlMs: missing * 1000 }),
    ...(tls !== undefined && { tls }),
  }
}

function headersOf(read: Settings): Readonly<Record<string, string>> {
  const cluster = read.text('bearer.auth.logical.cluster')
  const pool = read.text('bearer.auth.identity.pool.id')
  return {
    ...read.withPrefix('request.header.'),
    ...(cluster !== undefined && { 'target-sr-cluster': cluster }),
    ...(pool !== undefined && { 'Confluent-Identity-Pool-Id': pool }),
  }
}

/** Reads the basic-auth credentials. By default they are taken from the registry's URL. */
function loginOf(read: Settings): Pick<RegistryClientOptions, 'username' | 'password'> {
  const source = read.text('basic.auth.credentials.source')?.toUpperCase() ?? 'URL'
  if (source === 'URL') return {}
  if (source === 'USER_INFO') {
    const [username = '', ...password] = read.required('basic.auth.user.info').split(':')
    return { username, password: password.join(':') }
  }
  if (source !== 'SASL_INHERIT') {
    throw new TypeError(`basic.auth.credentials.source is ${source}, not URL, USER_INFO or SASL_INHERIT`)
  }
  const jaas = read.required('sasl.jaas.config')
  const [username, password] = ['username', 'password'].map((name) => {
    const [, value] = new RegExp(`\\b${name}\\s*=\\s*"((?:[^"\\\\]|\\\\.)*)"`).exec(jaas) ?? []
    if (value === undefined)
      throw new TypeError(`sasl.jaas.config has no ${name}, which SASL_INHERIT needs for the registry`)
    return value.replace(/\\(.)/g, '$1')
  }) as [string, string]
  return { username, password }
}

function tokenOf(read: Settings): RegistryClientOptions['token'] {
  const source = read.text('bearer.auth.credentials.source')?.toUpperCase()
  if (source === undefined) return undefined
  if (source === 'STATIC_TOKEN') return read.required('bearer.auth.token')
  if (source !== 'OAUTHBEARER') {
    throw new TypeError(`bearer.auth.credentials.source is ${source}; expected STATIC_TOKEN or OAUTHBEARER`)
  }
  const tokens = clientCredentialsTokens(
    {
      tokenEndpointUrl: read.required('bearer.auth.issuer.endpoint.url'),
      clientId: read.required('bearer.auth.client.id'),
      clientSecret: read.required('bearer.auth.client.secret'),
      scope: read.text('bearer.auth.scope'),
    },
    { clock: new NodeClock(), fetch: globalThis.fetch },
  )
  return async () => {
    const token = await tokens()
    return typeof token === 'string' ? token : token.value
  }
}

/** Reads the TLS settings. Those without the `schema.registry.` prefix are for the brokers and are ignored. */
function tlsOf(read: Settings): RegistryClientOptions['tls'] {
  const given = read.withPrefix('schema.registry.ssl.')
  if (Object.keys(given).length === 0) return undefined
  const list = (name: string, otherwise: readonly string[]) =>
    given[name]?.split(',').map((one) => one.trim()) ?? otherwise
  const settings: TlsSettings = {
    sslTruststoreCertificates: given['truststore.certificates'],
    sslTruststoreLocation: given['truststore.location'],
    sslTruststorePassword: given['truststore.password'],
    sslKeystoreCertificateChain: given['keystore.certificate.chain'],
    sslKeystoreKey: given['keystore.key'],
    sslKeystoreLocation: given['keystore.location'],
    sslKeystorePassword: given['keystore.password'],
    sslKeyPassword: given['key.password'],
    sslEndpointIdentificationAlgorithm: given['endpoint.identification.algorithm'] ?? 'https',
    sslEnabledProtocols: list('enabled.protocols', ['TLSv1.2', 'TLSv1.3']),
    sslCipherSuites: list('cipher.suites', []),
  }
  // Pass a clock, so that a reload does not replace a valid certificate with an expired one.
  const source = new TlsSource(settings, new NodeDisk(), undefined, new NodeClock())
  return () => source.options()
}

const CLIENT_PREFIX = 'schema.registry.'

class Settings {
  readonly #given: ConfluentSettings

  constructor(given: ConfluentSettings) {
    this.#given = given
  }

  /** Returns a setting as a string. Its name may also have the `schema.registry.` prefix. */
  text(name: string): string | undefined {
    const value = this.#given[name] ?? this.#given[`${CLIENT_PREFIX}${name}`]
    return value === undefined || value === null || value === '' ? undefined : String(value).trim()
  }

  required(name: string): string {
    const text = this.text(name)
    if (text === undefined) throw new TypeError(`${name} is missing`)
    return text
  }

  rejectIfSet(name: string, what: string): void {
    if (this.text(name) !== undefined) throw new TypeError(`${name}: ${what} are not supported`)
  }

  flag(name: string): boolean | undefined {
    return this.choice(name, { TRUE: true, FALSE: false })
  }

  integer(name: string): number | undefined {
    const text = this.text(name)
    if (text === undefined) return undefined
    if (!/^-?\d{1,15}$/.test(text)) throw new TypeError(`${name} is ${text}, not an integer`)
    return Number(text)
  }

  /** Parses a list of pairs such as `major=2,region=west`. */
  pairs(name: string): Readonly<Record<string, string>> | undefined {
    const text = this.text(name)
    if (text === undefined) return undefined
    return Object.fromEntries(
      text.split(',').map((pair) => {
        const [, key, value] = /^([^=]+)=(.*)$/.exec(pair.trim()) ?? []
        if (key === undefined || value === undefined) throw new TypeError(`${name} is ${text}, not name=value`)
        return [key.trim(), value.trim()]
      }),
    )
  }

  choice<T>(name: string, choices: Readonly<Record<string, T>>): T | undefined {
    const text = this.text(name)
    return text === undefined ? undefined : chosen(name, text.toUpperCase(), choices)
  }

  /** Maps a Java class name to a value, ignoring its package. */
  classOf<T>(name: string, classes: Readonly<Record<string, T>>): T | undefined {
    const text = this.text(name)
    return text === undefined ? undefined : chosen(name, text.slice(text.lastIndexOf('.') + 1), classes)
  }

  perPart<T>(name: string, classes: Readonly<Record<string, T>>): PerPart<T> {
    const [key, value] = [this.classOf(`key.${name}`, classes), this.classOf(`value.${name}`, classes)]
    return { ...(key !== undefined && { key }), ...(value !== undefined && { value }) }
  }

  /** Returns all settings with a prefix, with the prefix removed. */
  withPrefix(prefix: string): Readonly<Record<string, string>> {
    const found = Object.entries(this.#given).filter(([name, value]) => name.startsWith(prefix) && value !== undefined)
    return Object.fromEntries(found.map(([name, value]) => [name.slice(prefix.length), String(value)]))
  }
}

function chosen<T>(name: string, text: string, choices: Readonly<Record<string, T>>): T {
  if (Object.hasOwn(choices, text)) return choices[text]!
  throw new TypeError(`${name} is ${text}; expected one of ${Object.keys(choices).join(', ')}`)
}
