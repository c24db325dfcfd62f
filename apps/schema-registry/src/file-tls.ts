import { KEYSTORE_SETTING, readStores } from '@ottla/app-kit/confluent-settings'
import { UsageError } from '@ottla/app-kit/user-errors'
import type { SchemaRegistryServerOptions } from '@ottla/schema-registry'

type Settings = ReadonlyMap<string, string>

/** The TLS of a listener that is set up by Confluent's settings. */
export interface FileTls {
  readonly options: Pick<SchemaRegistryServerOptions, 'tls' | 'authorities' | 'requiresClientCertificates'>
  /** The names of the settings that it honours. */
  readonly honoured: readonly string[]
}

const REQUIRING = new Map([
  ['ssl.client.auth', 'true'],
  ['ssl.client.authentication', 'required'],
])
const TRUSTSTORE_SETTING = /^ssl\.truststore\.(location|password|type)$/

/** Reads the key store. With `checksClients`, a setting that requires client certificates is honoured too. */
export async function readFileTls(settings: Settings, checksClients: boolean): Promise<FileTls> {
  const requiring = [...REQUIRING].flatMap(([name, value]) =>
    checksClients && settings.get(name)?.trim().toLowerCase() === value ? [name] : [],
  )
  const isMutual = requiring.length > 0
  const { identity: tls, authorities } = await readStores(settings, isMutual)
  if (isMutual && authorities === undefined)
    throw new UsageError(
      `${requiring[0]} needs ssl.truststore.location, with the authorities of the clients and the other nodes`,
    )
  const stores = [...settings.keys()].filter(
    (name) => KEYSTORE_SETTING.test(name) || (isMutual && TRUSTSTORE_SETTING.test(name)),
  )
  return {
    options: { tls, ...(authorities !== undefined && { authorities, requiresClientCertificates: true }) },
    honoured: [...stores, ...requiring],
  }
}
