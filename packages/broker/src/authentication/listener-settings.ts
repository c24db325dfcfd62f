import { type BrokerSettings, brokerDefinition, brokerSettingOf, type ConfigLayers } from '@ottla/broker-config'
import { bufferOf, type Disk, decodeText } from '@ottla/platform'
import { Secret } from '@ottla/platform/config'
import { SecurityConfigError } from '@ottla/security'
import { type JaasLogin, parseJaasConfig, parseJaasFile } from '@ottla/security/server'

/** The sections of the file that `java.security.auth.login.config` names. */
export type JaasSections = ReadonlyMap<string, readonly JaasLogin[]>

const loginModules: ReadonlyMap<string, string> = new Map([
  ['PLAIN', 'org.apache.kafka.common.security.plain.PlainLoginModule'],
  ['SCRAM-SHA-256', 'org.apache.kafka.common.security.scram.ScramLoginModule'],
  ['SCRAM-SHA-512', 'org.apache.kafka.common.security.scram.ScramLoginModule'],
  ['OAUTHBEARER', 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule'],
  ['GSSAPI', 'com.sun.security.auth.module.Krb5LoginModule'],
])

/**
 * The effective settings of one listener. `listener.name.NAME.MECHANISM.x` overrides `listener.name.NAME.x`, which
 * overrides `x`.
 */
export class ListenerSettings {
  readonly name: string
  readonly prefix: string
  readonly values: BrokerSettings
  readonly #texts: Map<string, string>
  readonly #jaas: JaasSections

  constructor(name: string, layers: ConfigLayers, jaas: JaasSections) {
    this.name = name
    this.prefix = `listener.name.${name.toLowerCase()}.`
    this.#jaas = jaas
    this.#texts = new Map(layers.static)
    for (const [key, text] of [...layers.dynamicDefault, ...layers.dynamicBroker]) {
      if (brokerSettingOf(key)?.setting.updateMode !== 'read-only') this.#texts.set(key, text.trim())
    }
    this.values = this.#read([this.prefix])
  }

  /** A string that changes whenever a TLS or SASL setting of this listener changes. Contains secrets. */
  get fingerprint(): string {
    return JSON.stringify([...this.#texts].filter(([key]) => key.startsWith(this.prefix) || /^(ssl|sasl)\./.test(key)))
  }

  /** Whether the setting is given with this listener's prefix. */
  hasOwn(setting: string): boolean {
    return this.#texts.has(this.prefix + setting)
  }

  prefixOf(mechanism: string): string {
    return `${this.prefix}${mechanism.toLowerCase()}.`
  }

  valuesFor(mechanism: string): BrokerSettings {
    return this.#read([this.prefix, this.prefixOf(mechanism)])
  }

  /**
   * Returns the JAAS login for a mechanism. As in Kafka, `sasl.jaas.config` is ignored unless it has the listener and
   * mechanism prefix.
   */
  loginFor(mechanism: string): JaasLogin | undefined {
    const text = this.#texts.get(`${this.prefixOf(mechanism)}sasl.jaas.config`)
    const section = this.#jaas.get(`${this.name.toLowerCase()}.KafkaServer`) ?? this.#jaas.get('KafkaServer') ?? []
    const logins = text === undefined ? section : [parseJaasConfig(text)]
    const foreign = logins.find(({ loginModule }) => ![...loginModules.values()].includes(loginModule))
    if (foreign !== undefined) {
      throw new SecurityConfigError(
        `the login module ${foreign.loginModule} is not supported: Ottla loads no Java classes`,
      )
    }
    return logins.find(({ loginModule }) => loginModule === loginModules.get(mechanism)) ?? logins[0]
  }

  /** Formats an example `sasl.jaas.config` line for error messages. */
  exampleLogin(mechanism: string, options: string): string {
    return `${this.prefixOf(mechanism)}sasl.jaas.config=${loginModules.get(mechanism)} required ${options};`
  }

  #read(prefixes: readonly string[]): BrokerSettings {
    const texts = new Map(this.#texts)
    for (const prefix of prefixes) {
      for (const [key, text] of this.#texts) if (key.startsWith(prefix)) texts.set(key.slice(prefix.length), text)
    }
    return brokerDefinition.read(texts).config
  }
}

type Revealed<Value> = Value extends Secret ? string : Value
type RevealedSettings = { readonly [Name in keyof BrokerSettings]: Revealed<BrokerSettings[Name]> }

/** Returns the settings with secrets as plain strings, as `@ottla/security` expects them. */
export function revealed(settings: BrokerSettings): RevealedSettings {
  const entries = Object.entries(settings).map(([name, value]) => [
    name,
    value instanceof Secret ? value.reveal() : value,
  ])
  return Object.fromEntries(entries)
}

export async function readJaasFile(path: string | undefined, disk: Disk): Promise<JaasSections> {
  if (path === undefined) return new Map()
  try {
    return parseJaasFile(decodeText(bufferOf(await disk.readFile(path))).text)
  } catch (error) {
    const reason = (error as Error).message.replace(/^sasl\.jaas\.config cannot be read: /, '')
    throw new SecurityConfigError(`java.security.auth.login.config=${path} cannot be read: ${reason}`, { cause: error })
  }
}
