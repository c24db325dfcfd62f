import { dirname, resolve } from 'node:path'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { readTextFile } from '@ottla/app-kit/text-file'
import { parse } from 'yaml'
import { UsageError } from '../errors/user-errors.ts'

export type Settings = Map<string, string>

/**
 * Reads a `client.properties`, kcat or rpk configuration file, and returns its settings under the Java client's names.
 */
export function foreignSettings(path: string, rpkProfile?: string): Settings {
  const { text } = readTextFile(path)
  const isRpk = /\.ya?ml$/i.test(path) || /^(profiles|rpk|kafka_api):\s*$/m.test(text)
  const found = isRpk
    ? ofRpk(path, text, rpkProfile)
    : isKcat(text)
      ? ofKcat(text)
      : new Map(readSettingsFile(path).entries)
  return inJavaNames(found, dirname(path))
}

function isKcat(text: string): boolean {
  return /^\s*(sasl\.(username|password|mechanisms)|metadata\.broker\.list|ssl\.(ca|key)\.location)\s*=/m.test(text)
}

/** Parses a kcat file. Unlike Java properties it has no escapes, so a backslash in a password is literal. */
function ofKcat(text: string): Settings {
  return new Map(
    [...text.matchAll(/^[ \t]*([\w.]+)[ \t]*=[ \t]*(.*?)[ \t]*$/gm)].map(([, name, value]) => [name!, value!]),
  )
}

/** Maps librdkafka setting names to their Java client equivalents. */
const javaNames = new Map([
  ['metadata.broker.list', 'bootstrap.servers'],
  ['sasl.mechanisms', 'sasl.mechanism'],
  ['ssl.ca.location', 'ssl.truststore.location'],
  ['ssl.ca.pem', 'ssl.truststore.certificates'],
  ['ssl.certificate.pem', 'ssl.keystore.certificate.chain'],
  ['ssl.key.pem', 'ssl.keystore.key'],
  ['sasl.oauthbearer.client.id', 'sasl.oauthbearer.client.credentials.client.id'],
  ['sasl.oauthbearer.client.secret', 'sasl.oauthbearer.client.credentials.client.secret'],
])

/**
 * Maps librdkafka settings that name a PEM file to the Java settings that hold the file's content. Java clients cannot
 * read the certificate and the key from separate files: they take either one file or two PEM strings.
 */
const inlined = new Map([
  ['ssl.certificate.location', 'ssl.keystore.certificate.chain'],
  ['ssl.key.location', 'ssl.keystore.key'],
])

/** Converts settings to the Java client's names. Paths become absolute, since a profile is used from any directory. */
export function inJavaNames(given: Settings, folder: string): Settings {
  const settings: Settings = new Map()
  for (const [name, value] of given) {
    const isPath = /\.(location|file)$/.test(name) && value !== ''
    if (inlined.has(name)) settings.set(inlined.get(name)!, readTextFile(resolve(folder, value)).text)
    else settings.set(javaNames.get(name) ?? name, isPath ? resolve(folder, value) : value)
  }
  for (const name of ['security.protocol', 'sasl.mechanism']) {
    if (settings.has(name)) settings.set(name, settings.get(name)!.toUpperCase())
  }
  if (settings.get('ssl.endpoint.identification.algorithm') === 'none') {
    settings.set('ssl.endpoint.identification.algorithm', '')
  }
  const [user, password = ''] = [settings.get('sasl.username'), settings.get('sasl.password')]
  if (user !== undefined) {
    settings.set('sasl.jaas.config', jaasLine(settings.get('sasl.mechanism'), user, password))
    settings.delete('sasl.username')
    settings.delete('sasl.password')
  }
  return settings
}

function jaasLine(mechanism: string | undefined, user: string, password: string): string {
  const module = mechanism?.startsWith('SCRAM') ? 'scram.ScramLoginModule' : 'plain.PlainLoginModule'
  const quoted = (text: string) => `"${text.replace(/["\\]/g, '\\$&')}"`
  return `org.apache.kafka.common.security.${module} required username=${quoted(user)} password=${quoted(password)};`
}

interface RpkProfile {
  readonly name?: string
  readonly kafka_api?: {
    readonly brokers?: readonly string[]
    readonly tls?:
      | {
          readonly ca_file?: string
          readonly truststore_file?: string
          readonly cert_file?: string
          readonly key_file?: string
        }
      | string
    readonly sasl?: {
      readonly user?: string
      readonly password?: string
      readonly mechanism?: string
      readonly type?: string
    }
  }
  readonly schema_registry?: { readonly addresses?: readonly string[]; readonly tls?: unknown }
}

function ofRpk(path: string, text: string, wanted: string | undefined): Settings {
  const { kafka_api: api, schema_registry: registry } = rpkProfileOf(path, text, wanted)
  const tls = typeof api?.tls === 'object' ? api.tls : undefined
  const sasl = api?.sasl?.user === undefined ? undefined : api.sasl
  const url = (address: string) => (address.includes('://') ? address : `http${registry?.tls ? 's' : ''}://${address}`)
  const listed = (addresses: readonly string[] = []) => [addresses].flat().map(String)
  const settings = {
    'bootstrap.servers': listed(api?.brokers)
      .map((one) => (/:\d+$/.test(one) ? one : `${one}:9092`))
      .join(','),
    'security.protocol': `${sasl ? 'SASL_' : ''}${tls ? 'SSL' : 'PLAINTEXT'}`,
    'sasl.mechanism': sasl && (sasl.mechanism ?? sasl.type ?? 'SCRAM-SHA-256'),
    'sasl.username': sasl?.user,
    'sasl.password': sasl?.password,
    'ssl.ca.location': tls?.ca_file ?? tls?.truststore_file,
    'ssl.certificate.location': tls?.cert_file,
    'ssl.key.location': tls?.key_file,
    'schema.registry.url': listed(registry?.addresses).map(url).join(','),
  }
  return new Map(Object.entries(settings).flatMap(([name, value]) => (value ? [[name, String(value)]] : [])))
}

/** Extracts a profile from an `rpk.yaml`, the output of `rpk profile print`, or a `redpanda.yaml`. */
function rpkProfileOf(path: string, text: string, wanted: string | undefined): RpkProfile {
  let file: RpkProfile & { current_profile?: string; profiles?: RpkProfile[]; rpk?: RpkProfile }
  try {
    // Scalars stay strings, since a password may look like a number. Pretty errors are off, since they could quote a
    // line with a secret.
    file = parse(text, { schema: 'failsafe', prettyErrors: false }) ?? {}
  } catch (error) {
    throw new UsageError(`${path} is not valid YAML: ${(error as Error).message}`)
  }
  if (!Array.isArray(file.profiles)) return file.rpk ?? file
  const name = wanted ?? file.current_profile ?? file.profiles[0]?.name
  const profile = file.profiles.find((one) => one?.name === name)
  if (profile !== undefined) return profile
  throw new UsageError(`${path} has no profile ${name}; it has ${file.profiles.map((one) => one?.name).join(', ')}`)
}
