import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { findBrokerLogin } from '../connection/broker-login.ts'
import type { ConnectAccess } from '../connection/connect-api.ts'
import { currentProfile, existingProfile } from './profile-files.ts'

const PORTS = { connect: 8083, tables: 8181, sql: 8088 }

/**
 * Follows the service's own commands: flags, its variables, and the profile, whose login goes only to the profile's URL.
 * Without any, a service whose URL was given gets the brokers' login. `settingsFile` replaces the profile, and `null` leaves it out.
 */
export function findServiceAccess(
  service: keyof typeof PORTS,
  options: Partial<ConnectAccess> & { readonly profile?: string },
  settingsFile: string | null = findProfileFile(options.profile),
): ConnectAccess & { isDefault: boolean } {
  const variable = (name: string) => process.env[`OTTLA_${service.toUpperCase()}_${name}`]
  const saved = settingsFile === null ? undefined : readSettingsFile(settingsFile).entries
  const savedUrl = saved?.get(`${service}.url`)
  const url =
    options.url ?? (options.profile === undefined ? (variable('URL') ?? savedUrl) : (savedUrl ?? variable('URL')))
  const token = options.token ?? (options.user === undefined ? variable('TOKEN') : undefined)
  const savedUser = url === savedUrl && url !== undefined ? saved?.get(`${service}.user.info`) : undefined
  const own = options.user ?? (options.token === undefined ? (savedUser ?? variable('USER')) : undefined)
  const user =
    own ?? (token === undefined && url !== undefined ? findBrokerLogin(settingsFile ?? undefined, url) : undefined)
  return {
    url: url ?? `http://127.0.0.1:${PORTS[service]}`,
    isDefault: url === undefined,
    ...(user !== undefined && { user }),
    ...(token !== undefined && { token }),
  }
}

function findProfileFile(name = currentProfile()): string | null {
  return name === undefined ? null : existingProfile(name)
}
