import { withLoginSources } from '@ottla/app-kit/registry-settings'
import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { ConnectionError } from '@ottla/client/connection'
import { type RegistryClient, RegistryClientError, serdeOptions } from '@ottla/serdes'
import { findBrokerLogin } from '../connection/broker-login.ts'
import { InputError, UsageError } from '../errors/report.ts'
import type { RegistryAccess } from './registry-option.ts'

const LOCAL_REGISTRY = 'http://127.0.0.1:8081'

/** Runs `work` with a registry client, and always closes the client afterwards. */
export async function withRegistry<T>(
  access: RegistryAccess,
  work: (registry: RegistryClient) => Promise<T>,
): Promise<T> {
  const registry = openRegistry(access)
  try {
    return await work(registry)
  } catch (error) {
    throw translateRegistryError(error)
  } finally {
    registry.close()
  }
}

export function openRegistry({ registry, commandConfig }: RegistryAccess, retries = 0): RegistryClient {
  try {
    const settings = commandConfig === undefined ? new Map<string, string>() : readSettingsFile(commandConfig).entries
    const url = registry ?? settings.get('schema.registry.url')
    const hasLogin = [...settings.keys()].some((name) => /^(schema\.registry\.)?(basic|bearer)\.auth\./.test(name))
    const login = hasLogin || url === undefined ? undefined : findBrokerLogin(commandConfig, url)
    return serdeOptions({
      'schema.registry.url': LOCAL_REGISTRY,
      ...withLoginSources(login === undefined ? settings : new Map(settings).set('basic.auth.user.info', login)),
      ...(registry !== null && { 'schema.registry.url': registry }),
      'max.retries': retries,
    }).registry
  } catch (error) {
    if (error instanceof TypeError) throw new UsageError(error.message, { cause: error })
    throw error
  }
}

/** Converts a registry or TLS error to one that `report.ts` can print with advice. */
export function translateRegistryError(error: unknown): unknown {
  // A problem with the certificates or keys in the settings.
  if (error instanceof Error && error.name === 'SecurityConfigError')
    return new UsageError(error.message, { cause: error })
  if (!(error instanceof RegistryClientError)) return error
  const { code, message } = error
  if (code === undefined) {
    const advice = 'use --registry for another URL, or start one with ottla schema-registry start'
    return new ConnectionError('unreachable', `${message} (${advice})`)
  }
  // Keep the HTTP method and URL in the message only for a 5xx error. They help to diagnose a server failure, but only
  // clutter other errors.
  const said = code >= 500 && code < 600 ? message : message.replace(/^[A-Z]+ https?:\/\/\S+: /, '')
  const isAboutLogin = code === 401 || code === 403 || /^40[13]\d\d$/.test(String(code))
  const advice = isAboutLogin
    ? '; use --command-config with a file that has basic.auth.user.info=name:password'
    : code === 40401
      ? '; ottla schema list shows the existing subjects'
      : ''
  return new InputError(`${said}${advice}`, { cause: error })
}

export function isRegistryError(error: unknown, ...codes: readonly number[]): boolean {
  return error instanceof RegistryClientError && error.code !== undefined && codes.includes(error.code)
}
